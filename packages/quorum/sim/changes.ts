/**
 * Read-modify-write clients. Each value lists all values that it replaced, directly or indirectly, so the final state
 * of a key shows what happened to every write.
 */
import type { CoreOf, Input, Output, Protocol, Ref, Rename } from '@dsys/core';
import type { Placement } from '../src/configuration/cluster.ts';
import type { QuorumCore } from '../src/core.ts';
import type { QuorumInput, QuorumTypes } from '../src/index.ts';
import { NEW } from '../src/rebalancing/ring-transition.ts';

/** Requests the next membership in `RINGS`, or cancels a change by requesting the current one. */
export interface Move {
  readonly type: 'move';
  readonly ref: Ref;
  readonly stays: boolean;
  readonly instead: boolean;
}

/** The members of each ring version. Nodes join, leave and are replaced, but no ID is reused. */
export const RINGS: readonly (readonly string[])[] = [
  ['n1', 'n2', 'n3', 'n4'],
  ['n1', 'n2', 'n3', 'n4', 'n5'],
  ['n2', 'n3', 'n4', 'n5'],
  ['n3', 'n4', 'n5', 'n6'],
  ['n5', 'n6', 'n7'],
  ['n5', 'n6', 'n7', 'n8'],
];

/**
 * Returns the members that follow this ring. Each version has its own joining node, because a node whose change was
 * rolled back needs an empty disk to join again.
 */
function membersAfter({ ids, version }: Placement): readonly string[] {
  const wanted = RINGS[version];
  if (wanted === undefined) return ids;
  const all = [...ids, ...wanted.filter((id) => !RINGS[version - 1]!.includes(id))];
  const leaving = all.filter((id) => !wanted.includes(id)).slice(0, all.length - MIN_MEMBERS);
  return all.filter((id) => !leaving.includes(id));
}

const MIN_MEMBERS = 3;

/** Reads `key` and replaces its values with `value`. Null deletes the key, and the result has the deleted values. */
export interface Change {
  readonly type: 'change';
  readonly ref: Ref;
  readonly key: string;
  readonly value: string | null;
  readonly r: number;
  readonly w: number;
  readonly timeMs: number;
  readonly standIns: boolean;
}

export type ChangeTypes = Omit<QuorumTypes, 'input'> & { input: QuorumInput | Change | Move };

/** Returns the names listed in a value, its own first. */
export const namesIn = (value: Uint8Array): string[] => new TextDecoder().decode(value).split(' ');

class Changing implements CoreOf<ChangeTypes> {
  readonly inner: QuorumCore;
  /** The operations that are in their read phase. */
  private readonly reading: Map<Ref, Change>;
  /** The values that pending deletes replace. */
  private readonly deleting: Map<Ref, readonly Uint8Array[]>;

  constructor(
    inner: QuorumCore,
    reading: ReadonlyMap<Ref, Change> = new Map(),
    deleting: ReadonlyMap<Ref, readonly Uint8Array[]> = new Map(),
  ) {
    this.inner = inner;
    this.reading = new Map(reading);
    this.deleting = new Map(deleting);
  }

  step(input: Input<ChangeTypes>, now: number): Output<ChangeTypes>[] {
    if (input.type === 'move') {
      const { ref, stays, instead } = input;
      const { now: ring, next: pending, step } = this.inner.state.latestRings;
      // Keep a change that is nearly finished: the new request follows it, and a node that has left cannot return.
      const base = step === NEW ? pending! : ring;
      // A choice resolves a pending change. It must not start a new one.
      if (instead && pending === null) return [{ type: 'answer', ref, answer: { outcome: 'changed' } }];
      const nodes = (stays ? base.ids : membersAfter(base)).map((id) => ({ id }));
      return this.continueChange(this.inner.step({ type: 'changeNodes', ref, nodes, lost: [], instead }, now), now);
    }
    if (input.type !== 'change') return this.continueChange(this.inner.step(input, now), now);
    this.reading.set(input.ref, input);
    const { ref, key, r } = input;
    return this.continueChange(this.inner.step({ type: 'get', ref, key, r }, now), now);
  }

  private continueChange(outputs: readonly Output<QuorumTypes>[], now: number): Output<ChangeTypes>[] {
    const all: Output<ChangeTypes>[] = [];
    // Outputs caused by a response come after the other outputs of its step.
    const later: Output<ChangeTypes>[] = [];
    for (const output of outputs) {
      const deleted = output.type === 'answer' ? this.deleting.get(output.ref) : undefined;
      if (output.type === 'answer' && deleted !== undefined && output.answer.outcome === 'stored') {
        all.push({ ...output, answer: { outcome: 'found', values: deleted, seen: [] } });
        continue;
      }
      const change = output.type === 'answer' ? this.reading.get(output.ref) : undefined;
      if (output.type !== 'answer' || change === undefined || output.answer.outcome !== 'found') {
        all.push(output);
        continue;
      }
      this.reading.delete(output.ref);
      const { ref, key, w, timeMs, standIns } = change;
      const { values, seen: context } = output.answer;
      const names = new Set([change.value, ...values.flatMap(namesIn)]);
      const value = change.value === null ? null : new TextEncoder().encode([...names].join(' '));
      if (value === null) this.deleting.set(ref, values);
      later.push(
        ...this.continueChange(
          this.inner.step({ type: 'put', ref, key, value, context, timeMs, w, standIns }, now),
          now,
        ),
      );
    }
    return [...all, ...later];
  }

  deadline(): number | null {
    return this.inner.deadline();
  }

  clone(): this {
    return new Changing(this.inner.clone(), this.reading, this.deleting) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return `${JSON.stringify([[...this.reading], [...this.deleting]])}\n${this.inner.fingerprint(now, rename)}`;
  }
}

/** Wraps the protocol so that nodes also accept read-modify-write and membership operations. */
export const withChanges = (protocol: Protocol<QuorumTypes>): Protocol<ChangeTypes> => ({
  ...protocol,
  recover(options, recovery, records, now) {
    const { core, outputs } = protocol.recover(options, recovery, records, now);
    return { core: new Changing(core as QuorumCore), outputs };
  },
});

/** Returns the quorum core inside a simulated node. */
export const innerOf = (core: unknown): QuorumCore => (core as { inner?: QuorumCore }).inner ?? (core as QuorumCore);
