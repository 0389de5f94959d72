/** Coverage assertions, which show that a passing run exercised the interesting cases. */
import type { Monitor, System } from '@dsys/sim';
import type { Proposal } from './cluster.ts';
import { textOf } from './decisions.ts';
import { stateOf } from './instance.ts';
import { stateIn } from './monitors.ts';
import type { Row, RowTypes } from './row.ts';

const MET = 'two ballots conflict';
const ADOPTED = 'a proposer adopts an accepted value';
const LAGGARD_LEARNS = 'a lagging node learns the decision';
const BACK = 'an acceptor restarts with a promise';

export const coverage: Monitor<RowTypes, null> = {
  name: 'sightings',
  init: null,
  sometimes: [MET, ADOPTED, LAGGARD_LEARNS, BACK],
  observe(_none, event, report) {
    if (event.type !== 'stepped') return null;
    if (event.input === null) {
      for (const core of (event.core as Row).cores.values())
        if (stateOf(core).saved.promised !== null) report.sometimes(BACK);
      return null;
    }
    if (event.input.type !== 'receive') return null;
    const { instance, it } = event.input.message;
    if (it.type === 'refused') report.sometimes(MET);
    if (it.type === 'learn' && event.outputs.some(({ type }) => type === 'send')) report.sometimes(LAGGARD_LEARNS);
    if (it.type !== 'promise') return null;
    const { attempt, own } = stateIn(event, instance);
    if (attempt !== null && attempt.value !== null && textOf(attempt.value) !== textOf(own!)) report.sometimes(ADOPTED);
    return null;
  },
  fingerprint: () => '',
};

const WON = 'a fast round is won';
const COLLIDED = 'a fast round collides';
const RECOVERED = 'the coordinator settles a collision';

export const fastCoverage: Monitor<RowTypes, null> = {
  name: 'coverage of fast rounds',
  init: null,
  sometimes: [WON, COLLIDED, RECOVERED],
  observe(_none, event, report) {
    if (event.type !== 'stepped' || event.input?.type !== 'receive') return null;
    const { instance, it } = event.input.message;
    if (it.type !== 'accepted') return null;
    const isFast = it.ballot.round === 0;
    const hasNewVotes = event.outputs.some((output) => output.type === 'event' && output.event.type === 'chosen');
    if (hasNewVotes) {
      if (isFast) report.sometimes(WON);
      else if (it.ballot.boot === 0) report.sometimes(RECOVERED);
    } else if (isFast) {
      const values = new Set(Array.from(stateIn(event, instance).votes.values(), ({ value }) => textOf(value)));
      if (values.size > 1) report.sometimes(COLLIDED);
    }
    return null;
  },
  fingerprint: () => '',
};

/**
 * The first instance used in the fault-free phase. These may still be in progress at the end, but all earlier ones must
 * converge.
 */
export const FIRST_FAULT_FREE_INSTANCE = 500_000;

/**
 * Convergence check after the fault-free phase: a decision known to one node is known to every node that has seen the
 * instance.
 */
export const allDecided: NonNullable<System<RowTypes, Proposal>['checkAfterRecovery']> = (world) => {
  const rows = Array.from(world.nodes.values(), ({ id, executor }) => ({ id, row: executor?.core as Row | undefined }));
  const decided = new Set<number>();
  for (const { id, row } of rows) {
    if (row === undefined) return `${id} is down.`;
    for (const instance of row.settled.keys()) decided.add(instance);
    for (const [instance, core] of row.cores) if (stateOf(core).saved.chosen !== null) decided.add(instance);
  }
  for (const { id, row } of rows)
    for (const [instance, core] of row!.cores) {
      const state = stateOf(core);
      if (instance >= FIRST_FAULT_FREE_INSTANCE || state.saved.chosen !== null) continue;
      if (decided.has(instance)) return `${id} has not learned what instance ${instance} has decided.`;
      if (state.attempt !== null) return `${id} gets nothing decided in instance ${instance}.`;
    }
  return null;
};
