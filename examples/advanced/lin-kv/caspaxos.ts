/** Leaderless registers. CASPaxos decides each key independently, and every node accepts every request. */
import { decodeCommand, encodeCommand, encodeResult } from '@dsys/core/sessions';
import type { CasTarget } from '@dsys/paxos';
import type { CasRegister } from '@dsys/paxos/driver';
import { answerOf, applyOnce, type Command, valueIn } from './register.ts';
import type { Found, Parts, Proposed, Protocol, Service } from './service.ts';
import { startNode } from './start.ts';
import { decodeOperation, encodeOperation } from './store.ts';

/** The key of the session counter. Client keys are prefixed with `k`, so they cannot collide with it. */
const SESSIONS = 'sessions';
const registerOf = (key: string): string => `k${key}`;

export const caspaxos: Protocol = {
  name: 'caspaxos',
  number: 3,
  async start({ snapshotAfterBytes: _, members, join = false, ...parts }: Parts) {
    const { CasRegister } = await import('@dsys/paxos/driver');
    const options = { ...parts, cluster: 'lin-kv', changes: { applyOnce } };
    return new CasService(await startNode(CasRegister, options, { members, join }));
  },
};

class CasService implements Service {
  readonly orders: Service['orders'];
  private readonly node: CasRegister;

  constructor(node: CasRegister) {
    this.node = node;
    this.orders = {
      status: () => node.status(),
      members: ({ target }) => node.changeMembers(votersIn(target)),
    };
  }

  async get(key: string, signal?: AbortSignal): Promise<Found> {
    const read = await this.node.get(registerOf(key), signal === undefined ? {} : { signal });
    return read.outcome === 'applied' ? { outcome: 'found', value: valueIn(read.value) } : read;
  }

  async propose(bytes: Uint8Array, signal?: AbortSignal): Promise<Proposed> {
    const options = signal === undefined ? {} : { signal };
    const given = decodeCommand(bytes);
    if (given !== null && given !== 'malformed' && given.type === 'open') return this.open(options);
    const command = given ?? named(bytes);
    if (command === 'malformed' || command.type !== 'command')
      throw new TypeError('registers take commands that open a session, and commands of one');
    const { key } = decodeOperation(command.payload).operation;
    const changed = await this.node.change(registerOf(key), 'applyOnce', encodeCommand(command), options);
    // The change is rejected if the register already has a result for this command.
    if (changed.outcome !== 'applied' && changed.outcome !== 'refused') return changed;
    const answer = answerOf(changed.value, command)!;
    if (given !== null) return { outcome: 'applied', answer: encodeResult(answer) };
    return answer.outcome === 'applied' ? { outcome: 'applied', answer: answer.result } : answer;
  }

  private async open(options: { readonly signal?: AbortSignal }): Promise<Proposed> {
    const opened = await this.node.add(SESSIONS, 1, options);
    if (opened.outcome !== 'applied') return opened;
    const session = Number(new TextDecoder().decode(opened.value!));
    return { outcome: 'applied', answer: encodeResult({ outcome: 'opened', session }) };
  }

  /** Any node can act as the leader. */
  leader(): string {
    return this.node.id;
  }

  watch(listener: (event: object) => void, onFailure: (failure: Error) => void): void {
    this.node.on('failed', onFailure);
    this.node.on('votingDisabled', listener);
    this.node.on('configuration', listener);
    this.node.on('disk', (event) => listener({ ...event, type: 'disk' }));
  }

  close(): Promise<void> {
    return this.node.close();
  }
}

/** Converts a log-style membership target. CASPaxos has only voters. */
function votersIn(target: unknown): CasTarget {
  const { voters, learners = [] } = (target ?? {}) as CasTarget & { readonly learners?: readonly unknown[] };
  if (learners.length > 0) throw new TypeError('registers have no learners');
  return { voters };
}

/**
 * Maps a Maelstrom request name (client ID and request number, such as `c7 12`) to a session command. Each client has
 * one request in flight.
 */
function named(bytes: Uint8Array): Command {
  const { name, operation } = decodeOperation(bytes);
  const [, session, sequence] = /^c(\d+) (\d+)$/.exec(name)?.map(Number) ?? [];
  if (session === undefined || sequence === undefined) throw new TypeError(`a client must be c1, c2, …, got ${name}`);
  return { type: 'command', session, sequence, firstUnanswered: sequence, payload: encodeOperation(operation) };
}
