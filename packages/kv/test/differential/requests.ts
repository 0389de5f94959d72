/** Random requests in etcd's wire format. Keys, values and leases come from small sets, so that requests collide. */
import { below, between, chance, pick, type Random } from '@dsys/core';
import type { MessageInit, MethodName, RequestInitOf } from '../../src/etcd/proto/index.ts';

export type Request = { [M in MethodName]: { method: M; message: RequestInitOf<M> } }[MethodName];

const bytes = (text: string) => Buffer.from(text, 'latin1');
const KEYS = [
  ...'\0 a a\0 a/ a/1 a/2 a/3 a0 a\xff b b/1 b/2 b/3 ba c c/1 c/2 d e \x7f \x80 \xff \xff\xff'.split(' '),
].map(bytes);
const VALUES = ['', '0', '1', '10', '2', 'v', '\0', '\xff', 'x'.repeat(300)].map(bytes);
const LEASES = [1n, 2n, 3n, 2n ** 53n + 1n, 2n ** 63n - 1n, -7n];
const [EMPTY, OPEN_END] = [bytes(''), bytes('\0')];

export class Requests {
  /** The store's revision and compaction revision, which the test keeps up to date. */
  revision = 1;
  compactRevision = 0;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns any unary request, except a compaction that would succeed. */
  next(): Request {
    const roll = below(this.#random, 1_000);
    if (roll < 290) return { method: 'Range', message: this.#range() };
    if (roll < 540) return { method: 'Put', message: this.#put() };
    if (roll < 541) return { method: 'Put', message: { key: this.#key(), value: Buffer.alloc(1_600_000, 'x') } };
    if (roll < 590) return { method: 'DeleteRange', message: this.#delete() };
    if (roll < 595) return { method: 'Txn', message: this.#longTxn() };
    if (roll < 597) return { method: 'Txn', message: this.#txnWithEmptyOperation() };
    if (roll < 900) return { method: 'Txn', message: this.#safeTxn() };
    if (roll < 910) return { method: 'Compact', message: { revision: this.#refusedCompaction() } };
    const ID = this.#pick(LEASES);
    // No lease expires during a run.
    if (roll < 945)
      return { method: 'LeaseGrant', message: { ID, TTL: this.#pick([3_600, 7_200, 86_400, 9e9, 9e9 + 1]) } };
    if (roll < 960) return { method: 'LeaseRevoke', message: { ID: this.#rarely(0n, ID) } };
    if (roll < 980)
      return { method: 'LeaseTimeToLive', message: { ID: this.#rarely(0n, ID), keys: this.#chance(0.7) } };
    if (roll < 995) return { method: 'LeaseKeepAlive', message: { ID: this.#rarely(0n, ID) } };
    return { method: 'LeaseLeases', message: {} };
  }

  watch(): MessageInit<'WatchCreateRequest'> {
    const { revision, compactRevision } = this;
    // etcd replays at most 1,000 revisions in one pass, and a checkpoint waits for only one.
    const past = between(this.#random, Math.max(1, compactRevision, revision - 500), revision);
    return {
      ...this.#keys(0.8),
      start_revision: this.#pick([
        0,
        0,
        past,
        past,
        compactRevision,
        Math.max(0, compactRevision - 1),
        revision + 1,
        revision + 20,
      ]),
      prev_kv: this.#chance(0.5),
      filters: this.#pick([[], [], [], [0], [1], [0, 1], [5]]),
      fragment: this.#chance(0.5),
      watch_id: this.#pick([0n, 0n, 3n, 50n, 2n ** 62n]),
    };
  }

  #chance = (probability: number) => chance(this.#random, probability);
  #pick = <T>(items: readonly T[]) => pick(this.#random, items);
  #rarely = <T>(rare: T, usual: T) => (this.#chance(0.02) ? rare : usual);
  #key = () => (this.#chance(0.005) ? EMPTY : this.#pick(KEYS));
  #list = <T>(max: number, item: () => T) => Array.from({ length: between(this.#random, 0, max) }, item);
  #recent = () => Math.max(0, this.revision - below(this.#random, 40));

  #keys(rangeProbability: number) {
    const [key, other] = [this.#key(), this.#pick(KEYS)];
    if (!this.#chance(rangeProbability)) return { key };
    if (this.#chance(0.25)) return { key, range_end: OPEN_END };
    return Buffer.compare(key, other) <= 0 || this.#chance(0.1)
      ? { key, range_end: other }
      : { key: other, range_end: key };
  }

  #range(): MessageInit<'RangeRequest'> {
    const { revision, compactRevision } = this;
    const past = between(this.#random, compactRevision, revision);
    const bound = () => (this.#chance(0.1) ? this.#rarely(-1, this.#recent()) : 0);
    return {
      ...this.#keys(0.75),
      limit: this.#pick([0, 0, 0, 1, 2, 3, 8, 100, -1]),
      revision: this.#chance(0.7)
        ? 0
        : this.#pick([past, past, past, revision, compactRevision, compactRevision - 1, revision + 1, -1]),
      // An unknown sort target crashes etcd 3.4, and etcd 3.6 refuses unknown orders and targets.
      sort_order: this.#pick([0, 0, 1, 2]),
      sort_target: this.#pick([0, 0, 1, 2, 3, 4]),
      serializable: this.#chance(0.3),
      keys_only: this.#chance(0.15),
      count_only: this.#chance(0.1),
      min_mod_revision: bound(),
      max_mod_revision: bound(),
      min_create_revision: bound(),
      max_create_revision: bound(),
    };
  }

  #put(): MessageInit<'PutRequest'> {
    const [ignore_value, ignore_lease] = [this.#chance(0.07), this.#chance(0.07)];
    return {
      key: this.#key(),
      value: ignore_value && this.#chance(0.85) ? EMPTY : this.#pick(VALUES),
      lease: this.#chance(ignore_lease ? 0.15 : 0.25) ? this.#pick(LEASES) : 0n,
      prev_kv: this.#chance(0.4),
      ignore_value,
      ignore_lease,
    };
  }

  #delete = (): MessageInit<'DeleteRangeRequest'> => ({ ...this.#keys(0.2), prev_kv: this.#chance(0.5) });

  #compare(): MessageInit<'Compare'> {
    const operands = [
      { version: below(this.#random, 4) },
      { create_revision: this.#pick([0, this.#recent()]) },
      { mod_revision: this.#pick([0, -1, this.#recent()]) },
      { value: this.#pick(VALUES) },
      { lease: this.#pick([0n, this.#pick(LEASES)]) },
    ];
    const target = below(this.#random, operands.length);
    return {
      ...this.#keys(0.2),
      target: this.#rarely(9, target),
      result: this.#rarely(9, below(this.#random, 4)),
      ...this.#rarely(this.#pick([{}, ...operands]), operands[target]),
    };
  }

  #operation(depth: number): MessageInit<'RequestOp'> {
    const roll = below(this.#random, 1_000);
    if (roll < 350) {
      // A negative revision means the latest one. Only inside a transaction does etcd report it as compacted; we do not.
      const range = this.#range();
      return { request_range: { ...range, revision: Math.max(0, range.revision!) } };
    }
    if (roll < 700) return { request_put: this.#put() };
    if (roll < 850 || depth === 3) return { request_delete_range: this.#delete() };
    return { request_txn: this.#txn(depth + 1) };
  }

  #txn(depth: number): MessageInit<'TxnRequest'> {
    const branch = () => this.#list(depth === 0 ? 4 : 2, () => this.#operation(depth));
    return { compare: this.#list(2, () => this.#compare()), success: branch(), failure: branch() };
  }

  /**
   * etcd's check for duplicate keys overlooks a delete without an end. A later put that keeps the value or lease of a
   * deleted key then fails halfway through the transaction, which crashes etcd.
   */
  #safeTxn(): MessageInit<'TxnRequest'> {
    const txn = this.#txn(0);
    const operations = operationsOf(txn);
    const deletesAll = operations.some(
      ({ request_delete_range: each }) => each?.range_end && OPEN_END.equals(each.range_end),
    );
    const keeps = operations.some(({ request_put: each }) => each?.ignore_value || each?.ignore_lease);
    return deletesAll && keeps ? this.#safeTxn() : txn;
  }

  /** Returns a transaction near the limit of 128 operations, which a nested transaction shares with its parent. */
  #longTxn(): MessageInit<'TxnRequest'> {
    const reads = (length: number) => Array.from({ length }, () => ({ request_range: { key: this.#pick(KEYS) } }));
    const length = between(this.#random, 127, 130);
    return this.#pick([
      { success: reads(length) },
      { failure: reads(length) },
      { compare: Array.from({ length }, () => ({ key: this.#pick(KEYS) })) },
      { success: [...reads(99), { request_txn: { success: reads(length - 100) } }] },
    ]);
  }

  /** It has no other defect, because we report an empty operation first, and etcd reports defects in their order. */
  #txnWithEmptyOperation(): MessageInit<'TxnRequest'> {
    const success = [{ request_put: { key: this.#pick(KEYS) } }];
    return { success, failure: [this.#pick([{}, { request_txn: { success: [{}] } }])] };
  }

  #refusedCompaction(): number {
    const { revision, compactRevision } = this;
    return this.#pick([
      revision + 1,
      revision + 100,
      -1,
      ...(compactRevision > 0 ? [0, compactRevision, compactRevision - 1] : []),
    ]);
  }
}

/** Returns the operations of both branches, at any depth. */
export const operationsOf = ({ success = [], failure = [] }: MessageInit<'TxnRequest'>): MessageInit<'RequestOp'>[] =>
  [...success, ...failure].flatMap((operation) => [operation, ...operationsOf(operation.request_txn ?? {})]);
