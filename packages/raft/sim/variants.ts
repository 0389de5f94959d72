/** Raft with injected bugs, which simulation and model checking must find. */
import type { CoreOf, Output, Protocol } from '@dsys/core';
import { intercept, unwrapCore } from '@dsys/core/testing';
import { type RaftCore, type RaftState, type RaftTypes, raft } from '../src/index.ts';
import { majority } from '../src/membership/quorum.ts';
import { applyCommitted } from '../src/replication/commit.ts';

/** Raft without an injected bug. */
export const RAFT: Protocol<RaftTypes> = /* @__PURE__ */ raft({ cluster: 'sim' });

/** Bug: a restarted node has lost its vote. */
export const forgetful: Protocol<RaftTypes> = {
  ...RAFT,
  recover(options, recovery, records, now) {
    const recovered = RAFT.recover(options, recovery, records, now);
    const state = stateOf(recovered.core) as RaftState;
    state.votedFor = null;
    state.durable = { ...state.durable, votedFor: null };
    return recovered;
  },
};

/** Bug: a node treats a write of its term and vote as durable as soon as it requests it. */
export const hasty: Protocol<RaftTypes> = /* @__PURE__ */ afterwards((core, outputs, now) => {
  const last = outputs.findLast((output) => output.type === 'persist');
  if (last?.type !== 'persist' || last.writes.some(({ type }) => type !== 'hardState')) return outputs;
  return [...outputs, ...core.step({ type: 'persisted', id: last.id, position: 0 }, now)];
});

/** Bug (R2): a leader commits any entry that a majority has, even from an earlier term (Raft §5.4.2, Figure 8). */
export const careless: Protocol<RaftTypes> = /* @__PURE__ */ afterwards((core, outputs, now) => {
  const index = commonTo(core.state, majority(core.state.configuration.voters.length));
  return index === null ? outputs : committing(core, index, outputs, now);
});

/** Bug (R12): a leader's quorum is one node short. */
export const lax: Protocol<RaftTypes> = /* @__PURE__ */ afterwards((core, outputs, now) => {
  const index = commonTo(core.state, majority(core.state.configuration.voters.length) - 1);
  return index === null || core.state.log.termAt(index) !== core.state.term
    ? outputs
    : committing(core, index, outputs, now);
});

/**
 * Returns the highest index that this many voters are known to have on disk. Returns null if this node is not the
 * leader or the index is already committed.
 */
function commonTo(
  { role, configuration, progress, id: self, durable, commitIndex }: Readonly<RaftState>,
  count: number,
): number | null {
  if (role !== 'leader') return null;
  const indices = configuration.voters.map(({ id }) =>
    id === self ? durable.lastIndex : (progress.get(id)?.matchIndex ?? 0),
  );
  const index = indices.sort((a, b) => b - a)[count - 1]!;
  return index > commitIndex ? index : null;
}

function committing(core: RaftCore, index: number, outputs: Output<RaftTypes>[], now: number): Output<RaftTypes>[] {
  const state = core.state as RaftState;
  state.commitIndex = index;
  const more = [...outputs];
  applyCommitted(state, now, more);
  return more;
}

/** Wraps Raft with a hook that runs after each step and may change its outputs. */
function afterwards(
  act: (core: RaftCore, outputs: Output<RaftTypes>[], now: number) => Output<RaftTypes>[],
): Protocol<RaftTypes> {
  return intercept<RaftTypes, RaftCore>(RAFT, {
    step: (core, input, now) => act(core, core.step(input, now), now),
  });
}

/** The state of any of these cores. */
export const stateOf = (core: CoreOf<RaftTypes>): Readonly<RaftState> => (unwrapCore(core) as RaftCore).state;
