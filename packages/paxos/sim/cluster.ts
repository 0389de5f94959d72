/** A simulated system that decides a sequence of single-decree instances. */
import { below } from '@dsys/core';
import type { Monitor, SimulateOptions, System, TraceFormatters, Workload } from '@dsys/sim';
import { type PaxosInstance, paxos } from '../src/index.ts';
import { allDecided, coverage, FIRST_FAULT_FREE_INSTANCE } from './coverage.ts';
import { textOf } from './decisions.ts';
import { decisionsAgree, memoriesLast, votesAgree } from './monitors.ts';
import { type Row, type RowTypes, rowOf, writeOf } from './row.ts';

/** A client's proposal to an instance. */
export interface Proposal {
  readonly instance: number;
  readonly value: string;
}

/** Overrides for the default cluster. */
export interface ClusterOptions {
  readonly name: string;
  readonly of?: PaxosInstance;
  /** Default: the correct protocol. */
  readonly protocol?: (of: PaxosInstance) => ReturnType<typeof paxos>;
  // biome-ignore lint/suspicious/noExplicitAny: monitor state types differ.
  readonly more?: readonly Monitor<RowTypes, any>[];
}

export function rowSystem({
  name,
  of = { name: 'row', acceptors: ['n1', 'n2', 'n3'] },
  protocol = paxos,
  more = [],
}: ClusterOptions): System<RowTypes, Proposal> {
  return {
    name,
    protocol: rowOf(protocol(of)),
    nodes: of.acceptors,
    options: (id, { disk }) => ({
      incarnation: disk,
      seed: of.acceptors.indexOf(id),
      retryMs: { min: 40, max: 400 },
      learnIntervalMs: 600,
    }),
    workload,
    monitors: [decisionsAgree, votesAgree, memoriesLast, coverage, ...more],
    checkAfterRecovery: allDecided,
  };
}

/** Each client proposes in successive instances at its own pace, and occasionally revisits an old one. */
const workload: Workload<RowTypes, Proposal> = {
  next(random, client, count, isPeaceful) {
    const place = below(random, 8) === 0 ? below(random, count + 1) : count;
    const instance = isPeaceful ? FIRST_FAULT_FREE_INSTANCE + place : place;
    return { instance, value: `${client}.${count}` };
  },
  describe: ({ instance, value }) => ({ f: 'propose', key: `${instance}`, value }),
  input: ({ instance, value }, ref) => ({
    type: 'propose',
    commands: [{ ref, bytes: writeOf(instance, new TextEncoder().encode(value)) }],
  }),
  outcome(_proposal, answer) {
    if (answer.outcome === 'chosen') return { type: 'ok', value: textOf(answer.value) };
    return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
  },
};

/**
 * Simulation options. A decision takes two flushes and four messages, each up to `scaleUs` long. More frequent faults
 * would prevent all progress.
 */
export const RUN: Omit<SimulateOptions, 'seed' | 'record'> = {
  scaleUs: 100_000,
  clients: 16,
  thinkUs: 20_000,
  recoveryThinkUs: 300_000,
  tolerated: { spacing: [100, 250, 600, 1_500] },
  maxUs: 30_000_000,
  // Allows for two failed ballots, one successful ballot, and all nodes querying for the decision.
  recoveryUs: 1_500_000,
};

/** Formats messages and nodes for traces. */
export const SHOW: TraceFormatters<RowTypes> = {
  message: ({ instance, it }) => `${instance}: ${paxos({ name: 'shown', acceptors: ['n1'] }).fingerprintMessage(it)}`,
  core: (core) => `${(core as Row).cores.size} instances`,
};
