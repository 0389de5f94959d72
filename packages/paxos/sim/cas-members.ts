/** Workload and monitors for CASPaxos reconfiguration. */
import { below } from '@dsys/core';
import type { HistoryEvent, Judgement, Monitor, System, Workload } from '@dsys/sim';
import type { CasMembers, CasPaxosCore, CasTypes } from '../src/index.ts';
import { type CasOp, casJudge, casWorkload } from './cas-work.ts';

/** A register operation, or a membership change to the given IDs. */
export type CasMembersOp = CasOp | { readonly f: 'change'; readonly voters: readonly string[] };

/** All nodes that can become members. The first three are the initial members. */
export const CAS_POOL: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5'];
export const CAS_INITIAL_MEMBERS: readonly string[] = CAS_POOL.slice(0, 3);

/** Percentage of requests that are membership changes. There are none in the fault-free phase. */
const CHANGES = 4;

export const casMembersWorkload: Workload<CasTypes, CasMembersOp> = {
  next(random, client, count, isPeaceful) {
    const op = casWorkload.next(random, client, count, isPeaceful);
    if (isPeaceful || below(random, 100) >= CHANGES) return op;
    const drawn = CAS_POOL.slice();
    for (let i = drawn.length - 1; i > 0; i--) {
      const j = below(random, i + 1);
      [drawn[i], drawn[j]] = [drawn[j]!, drawn[i]!];
    }
    return { f: 'change', voters: drawn.slice(0, 2 + below(random, 3)).sort() };
  },
  describe: (op) => (op.f === 'change' ? { f: 'change', value: op.voters.join() } : casWorkload.describe(op)),
  input(op, ref, diskOf) {
    if (op.f !== 'change') return casWorkload.input(op, ref, diskOf);
    const voters = op.voters.map((id) => ({ id, incarnation: diskOf(id) }));
    return { type: 'changeMembers', ref, target: { voters } };
  },
  outcome(op, answer, machine) {
    if (op.f !== 'change') return casWorkload.outcome(op, answer, machine);
    if (answer.outcome === 'changed') return { type: 'ok' };
    return { type: answer.outcome === 'unknown' ? 'info' : 'fail' };
  },
};

/** Checks that the registers are linearizable across reconfigurations. */
export const casMembersJudge = (history: readonly HistoryEvent[]): Judgement =>
  casJudge(history.filter(({ f }) => f !== 'change'));

const COVERAGE = {
  changed: 'members change',
  replaced: 'a majority of the members is replaced at once',
  taken: 'another node finishes a membership change',
  back: 'a removed node is added again',
} as const;

/** Checks that all nodes agree on each epoch's configuration. */
export const casMembersAgree: Monitor<CasTypes, Readonly<Record<number, string>>> = {
  name: 'all nodes agree on the members of each configuration epoch',
  init: {},
  sometimes: Object.values(COVERAGE),
  observe(known, event, report) {
    if (event.type === 'answered' && event.answer.outcome === 'changed') report.sometimes(COVERAGE.changed);
    if (event.type !== 'stepped') return known;
    let all = known;
    for (const output of event.outputs) {
      if (output.type !== 'event' || output.event.type !== 'configuration') continue;
      const { configuration } = output.event;
      const { era } = configuration;
      const text = JSON.stringify(configuration);
      if (all[era] === text) continue;
      if (all[era] !== undefined)
        report.broken(`Era ${era} has the members ${all[era]}, and at ${event.node} ${text}.`);
      all = { ...all, [era]: text };
      const { change } = (event.core as CasPaxosCore).state;
      see(configuration, change !== null, report.sometimes);
    }
    return all;
  },
  fingerprint: (known) => JSON.stringify(known),
};

function see({ voters, next, era }: CasMembers, isAsked: boolean, sometimes: (what: string) => void): void {
  if (next === null) {
    if (!isAsked) sometimes(COVERAGE.taken);
    return;
  }
  const stay = next.filter(({ id }) => voters.some((each) => each.id === id));
  if (stay.length * 2 < next.length) sometimes(COVERAGE.replaced);
  if (era > 2 && next.some(({ id, since }) => since === era && CAS_INITIAL_MEMBERS.includes(id)))
    sometimes(COVERAGE.back);
}

/**
 * Convergence check after the fault-free phase: no change is incomplete, and all members know the latest configuration.
 */
export const casMembersConverged: NonNullable<System<CasTypes, CasMembersOp>['checkAfterRecovery']> = (world) => {
  const states = [...world.nodes.values()].flatMap(({ executor }) =>
    executor === null ? [] : [(executor.core as CasPaxosCore).state],
  );
  const shown = (): string => states.map(({ id, members }) => `${id} ${JSON.stringify(members)}`).join('; ');
  const [newest] = states.map(({ members }) => members).sort((a, b) => b.era - a.era);
  if (newest === undefined) return 'All nodes are down.';
  if (newest.next !== null) return `The change of era ${newest.era} does not end: ${shown()}.`;
  const behind = states.find(
    ({ id, members }) => members.era < newest.era && newest.voters.some((each) => each.id === id),
  );
  return behind === undefined ? null : `${behind.id} does not know the members: ${shown()}.`;
};
