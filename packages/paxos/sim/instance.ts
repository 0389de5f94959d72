/** One Paxos instance as a simulated system in which clients propose distinct values. */
import type { CoreOf, Protocol } from '@dsys/core';
import { unwrapCore } from '@dsys/core/testing';
import type { Monitor, System, Workload } from '@dsys/sim';
import { type PaxosCore, type PaxosInstance, type PaxosOptions, type PaxosTypes, paxos } from '../src/index.ts';
import { oneValue, textOf, wasProposed } from './decisions.ts';

/** A value as text. */
export type Op = string;

export const THREE: PaxosInstance = { name: 'world', acceptors: ['n1', 'n2', 'n3'] };

/** Overrides for the default system. */
export interface InstanceOptions {
  readonly name?: string;
  readonly of?: PaxosInstance;
  readonly options?: PaxosOptions;
  /** Default: the correct protocol. */
  readonly protocol?: Protocol<PaxosTypes>;
  // biome-ignore lint/suspicious/noExplicitAny: monitor state types differ.
  readonly monitors?: readonly Monitor<PaxosTypes, any>[];
}

export function instanceSystem({
  name = 'paxos-instance',
  of = THREE,
  options = {},
  protocol = paxos(of),
  monitors = [oneValue, wasProposed],
}: InstanceOptions = {}): System<PaxosTypes, Op> {
  const { acceptors, proposers = acceptors, learners = acceptors } = of;
  const nodes = [...new Set([...acceptors, ...proposers, ...learners])].sort();
  return {
    name,
    protocol,
    nodes,
    options: (id, { disk }) => ({ incarnation: disk, seed: nodes.indexOf(id), ...options }),
    workload: proposals(proposers),
    monitors,
  };
}

const proposals = (proposers: readonly string[]): Workload<PaxosTypes, Op> => ({
  next: (_random, client, count) => `${client}.${count}`,
  acceptsClients: (id) => proposers.includes(id),
  describe: (value) => ({ f: 'propose', value }),
  input: (value, ref) => ({ type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(value) }] }),
  outcome(_value, answer) {
    if (answer.outcome === 'chosen') return { type: 'ok', value: textOf(answer.value) };
    return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
  },
});

/** Returns a core's state, unwrapping any injected bug. */
export const stateOf = (core: CoreOf<PaxosTypes>): PaxosCore['state'] => (unwrapCore(core) as PaxosCore).state;
