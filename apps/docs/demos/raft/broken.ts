/** Three incorrect Raft variants, each a wrapper that injects one bug into the real core. */
import type { CoreOf, Input, Output, Protocol, Rename } from '@dsys/core';
import { RaftCore, type RaftState, type RaftTypes } from '@dsys/raft';
import { hasQuorum, matchedBy } from './quorum.ts';

type Step = (inner: RaftCore, input: Input<RaftTypes>, now: number) => Output<RaftTypes>[];

/** The state of a core, whether wrapped or not. */
export const stateOf = (core: CoreOf<RaftTypes>): Readonly<RaftState> =>
  (core instanceof Faulty ? core.inner : (core as RaftCore)).state;

/** A leader that commits entries from any term by counting replicas: the bug in Figure 8 (Raft §5.4.2). */
export function countsOldTerms(protocol: Protocol<RaftTypes>): Protocol<RaftTypes> {
  return around(protocol, (inner, input, now) => {
    const outputs = inner.step(input, now);
    const s = inner.state as RaftState;
    const index = replicated(s);
    if (s.role !== 'leader' || index <= s.commitIndex) return outputs;
    const entries = s.log.slice(s.applyingIndex + 1, index).filter(({ kind }) => kind === 'command');
    s.commitIndex = index;
    s.applyingIndex = index;
    return [...outputs, { type: 'apply', index, entries, refs: entries.map(() => null) }];
  });
}

/** The highest index that a quorum has on disk, this leader among them. */
function replicated(state: RaftState): number {
  for (let index = state.log.lastIndex; index > state.commitIndex; index--)
    if (hasQuorum(state.configuration, (id) => matchedBy(state, id) >= index)) return index;
  return state.commitIndex;
}

/** A node that does not persist its vote, and so can vote again after a restart. */
export function forgetsItsVote(protocol: Protocol<RaftTypes>): Protocol<RaftTypes> {
  return {
    ...protocol,
    recover(options, recovery, records, now) {
      const { core, outputs } = protocol.recover(options, recovery, records, now);
      const { state } = core as RaftCore;
      const durable = { ...state.durable, votedFor: null };
      return { core: new RaftCore({ ...state, votedFor: null, durable }), outputs };
    },
  };
}

/** A node that treats a write as durable once it is issued, and sends messages without waiting for the disk. */
export function sendsEarly(protocol: Protocol<RaftTypes>): Protocol<RaftTypes> {
  const early: Step = (inner, input, now) => {
    if (input.type === 'persisted') return [];
    return withEarly(inner, inner.step(input, now), now);
  };
  return {
    ...protocol,
    recover(options, recovery, records, now) {
      const { core, outputs } = protocol.recover(options, recovery, records, now);
      const inner = core as RaftCore;
      return { core: new Faulty(inner, early), outputs: withEarly(inner, outputs, now) };
    },
  };
}

/** These outputs, plus the core's outputs after their writes are reported durable, which may include further writes. */
function withEarly(inner: RaftCore, outputs: readonly Output<RaftTypes>[], now: number): Output<RaftTypes>[] {
  const all = [...outputs];
  for (let done = 0; ;) {
    const last = all.reduce((max, output) => (output.type === 'persist' ? Math.max(max, output.id) : max), 0);
    if (last <= done) return all;
    done = last;
    all.push(...inner.step({ type: 'persisted', id: last, position: 0 }, now));
  }
}

function around(protocol: Protocol<RaftTypes>, step: Step): Protocol<RaftTypes> {
  return {
    ...protocol,
    recover(options, recovery, records, now) {
      const { core, outputs } = protocol.recover(options, recovery, records, now);
      return { core: new Faulty(core as RaftCore, step), outputs };
    },
  };
}

class Faulty implements CoreOf<RaftTypes> {
  readonly inner: RaftCore;
  private readonly how: Step;

  constructor(inner: RaftCore, how: Step) {
    this.inner = inner;
    this.how = how;
  }

  step(input: Input<RaftTypes>, now: number): Output<RaftTypes>[] {
    return this.how(this.inner, input, now);
  }

  deadline(): number | null {
    return this.inner.deadline();
  }

  clone(): this {
    return new Faulty(this.inner.clone(), this.how) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return this.inner.fingerprint(now, rename);
  }
}
