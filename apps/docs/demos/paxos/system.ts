/**
 * Simulated Paxos systems: the real protocol with several quorum systems, and an acceptor that loses its durable state.
 */
import type { Protocol, ProtocolTypes } from '@dsys/core';
import { type PaxosInstance, type PaxosTypes, paxos } from '@dsys/paxos';
import type { Monitor, System } from '@dsys/sim';
import { textOf } from './labels.ts';

/** A client's request to a proposer: to propose this word. */
export type Op = string;

/** Learners ask for the decision at their start, and then once a day: it comes without that. */
const OPTIONS = { learnIntervalMs: 86_400_000, retryMs: { min: 300, max: 5_000 } };

const oneValue: Monitor<PaxosTypes, string | null> = {
  name: 'One value is chosen',
  init: null,
  observe(chosen, event, report) {
    if (event.type !== 'stepped') return chosen;
    let first = chosen;
    for (const output of event.outputs) {
      if (output.type !== 'event' || output.event.type !== 'chosen') continue;
      const value = textOf(output.event.value);
      if (first !== null && value !== first)
        report.broken(`${event.node} is sure of ${value}, and ${first} was chosen before.`);
      first ??= value;
    }
    return first;
  },
};

/** Proposers, acceptors and a learner on separate nodes, as in the paper. */
const ROLES: PaxosInstance = {
  name: 'demo',
  proposers: ['p1', 'p2'],
  acceptors: ['a1', 'a2', 'a3'],
  learners: ['l1'],
};

const GRID: readonly (readonly string[])[] = [
  ['a1', 'a2'],
  ['a3', 'a4'],
];

function paxosSystem(of: PaxosInstance, change = (right: Protocol<PaxosTypes>) => right): System<PaxosTypes, Op> {
  const { proposers = [], acceptors, learners = [] } = of;
  return {
    name: 'paxos',
    protocol: change(paxos(of)),
    nodes: [...proposers, ...acceptors, ...learners],
    options: (id) => ({ ...OPTIONS, seed: id.charCodeAt(1) }),
    monitors: [oneValue],
    workload: {
      next: () => 'red',
      acceptsClients: (id) => proposers.includes(id),
      describe: (value) => ({ f: 'propose', value }),
      input: (value, ref) => ({ type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(value) }] }),
      outcome(_value, answer) {
        if (answer.outcome === 'chosen') return { type: 'ok', value: textOf(answer.value) };
        return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
      },
    },
  };
}

/** A node that is restarted finds nothing of what it had written. */
export const forgets = <V extends ProtocolTypes>(right: Protocol<V>): Protocol<V> => ({
  ...right,
  recover: (options, recovery, _records, now) => right.recover(options, recovery, [], now),
});

export const threeAcceptors: System<PaxosTypes, Op> = paxosSystem(ROLES);
/** Any three of four are enough in the fast round and after it. */
export const fastRound: System<PaxosTypes, Op> = paxosSystem({
  ...ROLES,
  acceptors: ['a1', 'a2', 'a3', 'a4'],
  fast: true,
});
/** A row promises, a column votes: two of four are enough for either. */
export const gridOfFour: System<PaxosTypes, Op> = paxosSystem({
  ...ROLES,
  acceptors: ['a1', 'a2', 'a3', 'a4'],
  quorums: {
    phase1: { kind: 'grid', rows: GRID, quorum: 'row' },
    phase2: { kind: 'grid', rows: GRID, quorum: 'column' },
  },
});
export const forgetfulAcceptors: System<PaxosTypes, Op> = paxosSystem(ROLES, forgets);
