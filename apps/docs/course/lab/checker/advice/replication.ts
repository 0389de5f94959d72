/** Probes for the rules of `replication.md`. */
import type { Command } from '../protocol.ts';
import { type Probe, restartsTimer, type Situation } from './probe.ts';
import { assume, NODES, type NodeId, type Script, type Sent } from './script.ts';

const COMMANDS: readonly Command[] = [1, 2, 3].map((seq) => ({
  client: 1,
  seq,
  op: 'append',
  key: 'k',
  value: `1.${seq} `,
}));
/** Enough heartbeats for every node to apply a command, even from a timer. */
const ROUNDS = 6;

/** Elects n1, which commits three commands within the group. */
export function replicate(script: Script, group: readonly NodeId[]): void {
  script.exchange(script.elect('n1', 'n2'), NODES);
  for (const command of COMMANDS) script.exchange(script.request('n1', command), group);
  for (let round = 0; round < ROUNDS; round++) script.exchange(script.nextBroadcast('n1'), group);
  assume(script.status('n1').role === 'leader' && script.applied('n1') >= COMMANDS.length);
}

/** Elects n2 when n3 lacks all commands, and returns the first messages of n2, which n3 must refuse. */
const laggingFollower: Situation = (script) => {
  replicate(script, ['n1', 'n2']);
  return script.elect('n2', 'n3');
};

/** The format of messages is the reader's, but the value of a command shows in any of them. */
const hasFirstCommand = (messages: readonly Sent[]): boolean =>
  messages.some(({ json }) => json.includes(JSON.stringify(COMMANDS[0]!.value)));

const sizeOf = (messages: readonly Sent[]): number => messages.reduce((sum, { json }) => sum + json.length, 0);

export const REPLICATION_PROBES: readonly Probe[] = [
  {
    rule: 1,
    text: 'A new leader sends its whole log to peers that already have it. Start nextIndex after the last entry.',
    isBroken(start) {
      const script = start();
      replicate(script, NODES);
      return hasFirstCommand(script.elect('n2', 'n3'));
    },
  },
  {
    rule: 3,
    text: 'A new leader backs up to the start of its log, although its peers have the same one. Check prevLogIndex and prevLogTerm.',
    isBroken(start) {
      const script = start();
      replicate(script, NODES);
      const first = script.elect('n2', 'n3');
      return !hasFirstCommand(first) && hasFirstCommand(script.exchange(first, NODES));
    },
  },
  {
    rule: 4,
    text: 'An AppendEntries that does not match the log does not restart the election timer, so a follower may depose the leader that is repairing its log.',
    isBroken: (start) => !restartsTimer(start, 'n3', laggingFollower),
  },
  {
    rule: 7,
    text: 'The leader keeps sending entries that a peer has acknowledged, so its messages grow with the log.',
    isBroken(start) {
      const script = start();
      replicate(script, NODES);
      return hasFirstCommand(script.nextBroadcast('n1'));
    },
  },
  {
    rule: 8,
    text: 'A duplicate of a refusal lowers nextIndex again, so the leader sends entries that the peer may already have.',
    isBroken(start) {
      function retrySize(copies: number): number {
        const script = start();
        const refusal = script.deliver(laggingFollower(script), 'n3');
        const retries = Array.from({ length: copies }, () => script.deliver(refusal, 'n2'));
        return Math.max(...retries.map(sizeOf));
      }
      return retrySize(2) > retrySize(1);
    },
  },
  {
    rule: 11,
    text: 'Refusing a candidate with an outdated log restarts the election timer. If that candidate keeps timing out first, it keeps the others from electing a leader.',
    isBroken: (start) =>
      restartsTimer(start, 'n2', (script) => {
        replicate(script, ['n1', 'n2']);
        return script.campaign('n3');
      }),
  },
];
