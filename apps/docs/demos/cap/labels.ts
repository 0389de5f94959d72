/** Short labels for the messages of both stores. Heartbeats and Merkle tree exchanges have none, and are not shown. */
import type { Input } from '@dsys/core';
import type { KeyRecord, QuorumMessage } from '@dsys/quorum';
import type { RaftMessage, RaftTypes } from '@dsys/raft';
import { valuesIn } from '../replicas/records.ts';

export interface Label {
  readonly label: string;
  /** A `preVote` is sent periodically by an isolated Raft node. */
  readonly kind: 'request' | 'response' | 'preVote';
}

const request = (label: string): Label => ({ label, kind: 'request' });
const response = (label: string): Label => ({ label, kind: 'response' });

/** Decodes a number as `examples/testing/classify/stores.ts` encodes it. */
export const numberIn = ([high, low = 0]: Iterable<number> = []): number | null =>
  high === undefined ? null : (high << 8) | low;

export const numberInRecord = (record: KeyRecord | null): number | null => numberIn(valuesIn(record)[0]);

export function quorumLabelOf(message: QuorumMessage): Label | null {
  switch (message.type) {
    case 'store':
      return request(`store ${numberInRecord(message.record)}`);
    case 'stored':
      return response('ok');
    case 'read':
      return request('read');
    case 'found':
      return response(`has ${numberInRecord(message.record) ?? 'none'}`);
    default:
      return null;
  }
}

/** What a leader has sent to one follower. */
interface Link {
  commitIndex: number;
  round: number;
  /** Log index of the latest write, and whether the follower's acknowledgement is outstanding. */
  writeIndex: number;
  awaitsWrite: boolean;
  /** Number of reads for which the leader has started a confirmation, and the heartbeat round that is outstanding. */
  readCount: number;
  readRound: number | null;
}

const NEW_LINK: Link = { commitIndex: 0, round: 0, writeIndex: 0, awaitsWrite: false, readCount: 0, readRound: null };

/** Labels Raft's messages. An AppendEntries is shown if it carries a write, commits one, or confirms a read. */
export class RaftLabels {
  readonly #links = new Map<string, Link>();
  readonly #readCounts = new Map<string, number>();

  /** Notes an input of a leader. After a read, its next heartbeat round confirms that it still leads. */
  onLeaderInput(id: string, input: Input<RaftTypes>): void {
    if (input.type === 'read' || (input.type === 'receive' && input.message.type === 'readIndex'))
      this.#readCounts.set(id, (this.#readCounts.get(id) ?? 0) + 1);
  }

  of(message: RaftMessage, from: string, to: string): Label | null {
    switch (message.type) {
      case 'preVote':
        return { label: 'vote?', kind: 'preVote' };
      case 'requestVote':
        return request('vote?');
      case 'vote':
        return response(message.granted ? 'yes' : 'no');
      case 'readIndex':
        return request('read');
      case 'readIndexResult':
        return response(message.index === null ? 'refused' : 'go ahead');
      case 'appendEntries':
        return labelOfAppend(message, this.#link(from, to), this.#readCounts.get(from) ?? 0);
      case 'appendEntriesResult':
        return labelOfResult(message, this.#link(to, from));
      default:
        return null;
    }
  }

  #link(leader: string, follower: string): Link {
    const name = `${leader} ${follower}`;
    if (!this.#links.has(name)) this.#links.set(name, { ...NEW_LINK });
    return this.#links.get(name)!;
  }
}

type Of<Type extends RaftMessage['type']> = Extract<RaftMessage, { type: Type }>;

function labelOfAppend(
  { entries, commitIndex, round }: Of<'appendEntries'>,
  link: Link,
  readCount: number,
): Label | null {
  const commitsWrite = link.commitIndex < link.writeIndex && link.writeIndex <= commitIndex;
  const confirmsRead = round !== link.round && readCount > link.readCount;
  const write = entries.findLast(({ kind }) => kind === 'command');
  Object.assign(link, { commitIndex, round });
  if (confirmsRead) Object.assign(link, { readCount, readRound: round });
  if (write !== undefined) {
    Object.assign(link, { writeIndex: write.index, awaitsWrite: true, readRound: null });
    return request(`append ${numberIn(write.bytes)}`);
  }
  return confirmsRead ? request('confirm') : commitsWrite ? request('commit') : null;
}

function labelOfResult({ result, round }: Of<'appendEntriesResult'>, link: Link): Label | null {
  if (link.awaitsWrite && result.matched && result.matchIndex >= link.writeIndex) link.awaitsWrite = false;
  else if (round === link.readRound) link.readRound = null;
  else return null;
  return response('ok');
}
