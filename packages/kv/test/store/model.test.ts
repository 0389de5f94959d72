/** Compares the store with a model that keeps a full copy of every revision. */
import { below, chance, pick, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import type { RangeResponse } from '../../src/model.ts';
import { LEASE_BYTES } from '../../src/store/leases.ts';
import { hashOf, writeSnapshot } from '../../src/store/snapshot.ts';
import { VERSION_OVERHEAD_BYTES } from '../../src/store/versions.ts';
import { del, finish, Machine, put, range, snapshotOf, text, txn } from './harness.ts';

const LEASES = [1n, -5n];

class Model {
  /** The state at each revision. */
  states = [new Map(), new Map()];
  compactRevision = 0;
  leases = new Set<bigint>();

  get revision() {
    return this.states.length - 1;
  }

  /** Applies changes in one revision. A value of `null` deletes. */
  change(changes: [string, string | null, bigint?][]) {
    const next = new Map(this.states.at(-1));
    const modRevision = this.revision + 1;
    for (const [key, value, lease = 0n] of changes) {
      const { createRevision = modRevision, version = 0 } = next.get(key) ?? {};
      if (value === null) next.delete(key);
      else next.set(key, { key, value, createRevision, modRevision, version: version + 1, lease });
    }
    if (changes.length > 0) this.states.push(next);
  }

  read(from: string, end: string, revision = this.revision) {
    const entries = [...this.states[revision]!.values()].filter(({ key }) => key >= from && key < end);
    return entries.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  get usedBytes() {
    const versions = new Set(this.states.slice(this.compactRevision).flatMap((state) => [...state.values()]));
    let total = this.leases.size * LEASE_BYTES;
    for (const { key, value } of versions) total += VERSION_OVERHEAD_BYTES + key.length + value.length;
    return total;
  }
}

const SEEDS = Array.from({ length: 6 }, (_, i) => i + 1);

test.each(SEEDS)(
  'reads, sizes and snapshots match the model: npx vitest run store/model -t "seed %i"',
  async (seed) => {
    const random = seededRandom(seed);
    const model = new Model();
    // One member builds the responses and reclaims late. The other reclaims at once, and often restores a snapshot.
    const [caller, other] = [new Machine(), new Machine({ isCaller: false, leafSize: 7 })];
    const key = () => pick(random, ['k', 'k', 'key with a long prefix/']) + below(random, 10 * seed);
    const value = () => `${below(random, 9)}`.repeat(pick(random, [0, 1, 30, 3_000, 3_000, 9_000]));
    const onBoth = (act: (machine: Machine) => unknown) => [act(caller), act(other)][0];
    let streaming: { frames: Iterator<Uint8Array>; parts: Uint8Array[]; expected: Buffer } | null = null;

    for (let step = 0; step < 500; step++) {
      const [a, b] = [key(), key()];
      const kind = below(random, 20);
      if (kind < 10) {
        const lease = chance(random, 0.3) ? (model.leases.values().next().value ?? 0n) : 0n;
        const changes = [...new Set(kind < 7 ? [a] : [a, b, key()])].map((each) => [each, value(), lease] as const);
        onBoth((machine) => machine.run(txn(...changes.map(([k, v]) => put(k, v, { lease })))));
        model.change(changes as never);
      } else if (kind < 12) {
        const end = kind === 10 ? `${a}\0` : b;
        const deleted = model.read(a, end);
        expect(onBoth((machine) => machine.run(del(a, end)))).toMatchObject({ deleted: deleted.length });
        model.change(deleted.map((entry) => [entry.key, null]));
      } else if (kind === 12) {
        const id = pick(random, LEASES);
        const exists = model.leases.delete(id);
        if (!exists) model.leases.add(id);
        onBoth((machine) =>
          machine.apply(exists ? { type: 'revoke', id } : { type: 'grant', id, ttlSeconds: 5, quotaBytes: 2 ** 40 }),
        );
        model.change(model.read('', '~').flatMap((entry) => (entry.lease === id ? [[entry.key, null] as never] : [])));
      } else if (kind === 13 && model.revision > model.compactRevision) {
        const revision = Math.max(model.compactRevision + 1, model.revision - pick(random, [0, 0, 1, 10]));
        onBoth((machine) => machine.apply({ type: 'compact', revision }));
        model.compactRevision = revision;
      } else {
        const revision = Math.max(1, model.compactRevision, model.revision - below(random, 30));
        const limit = pick(random, [0, 1, 5]);
        const descending = chance(random, 0.5);
        const expected = model.read(a, kind % 2 ? b : '~', revision);
        if (descending) expected.reverse();
        const response = onBoth((machine) =>
          machine.run(range(a, kind % 2 ? b : '\0', { revision, limit, descending })),
        ) as RangeResponse;
        const entries = response.entries.map((entry) => ({ ...entry, key: text(entry.key), value: text(entry.value) }));
        expect(entries).toEqual(expected.slice(0, limit || undefined));
        expect([response.count, response.more]).toEqual([expected.length, limit > 0 && expected.length > limit]);
      }

      caller.store.reclaim(below(random, 4));
      other.store.reclaim(1_000);
      for (const { store } of [caller, other])
        expect([store.revision, store.keyCount, store.usedBytes]).toEqual([
          model.revision,
          model.read('', '~').length,
          model.usedBytes,
        ]);

      // Like two scans, this counts at two revisions repeatedly, while leaves change, split and merge.
      const oldest = Math.max(1, model.compactRevision);
      for (const scanned of [oldest, Math.min(oldest + 3, model.revision)]) {
        const { count } = onBoth((machine) =>
          machine.run(range(a, '\0', { revision: scanned, countOnly: true })),
        ) as RangeResponse;
        expect(count).toBe(model.read(a, '~', scanned).length);
      }

      // A snapshot that is read while the store changes must equal one that was read at once.
      if (streaming === null && chance(random, 0.1))
        streaming = { frames: writeSnapshot(caller.store), parts: [], expected: snapshotOf(other.store) };
      const frame = streaming?.frames.next();
      if (frame?.done === false) streaming!.parts.push(frame.value);
      else if (streaming !== null) {
        expect(Buffer.concat(streaming.parts).equals(streaming.expected)).toBe(true);
        streaming = null;
        const revision = Math.max(model.compactRevision, model.revision - 2);
        if (chance(random, 0.5)) await other.restore(snapshotOf(caller.store), 1 + below(random, 100_000));
        expect(finish(hashOf(other.store, revision))).toBe(finish(hashOf(caller.store, revision)));
      }
    }
  },
);
