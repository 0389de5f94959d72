/**
 * Reads and writes the keys of one job.
 *
 * Earlier releases look for the claim under `name/`, where the application can delete it together with its own keys. So
 * each claim also writes a copy outside all namespaces, from which a missing claim is restored. If the copy is gone too,
 * or etcd denies access to it, this instance falls back on the claim that it last saw.
 */
import { assert } from '@dsys/codec';
import { keyOf, textOf } from '../../api/bytes.ts';
import { type Context, isDenied, wallNow } from '../../api/context.ts';
import { LeaseEnded } from '../../api/lease.ts';
import { DEFAULT_PAGE_SIZE, pagesOf } from '../../api/scan.ts';
import type { CallOptions } from '../../backend.ts';
import type {
  Comparison,
  KeyValue,
  KvRequest,
  PutRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '../../model.ts';
import { firstDataKey, jobOverlap, type KeyOverlap } from '../key-overlap.ts';
import { CLAIM_COPIES, contenderKey, keyUnder, LAST_RUN, LAST_TICK, rangeUnder, SCHEDULE } from '../layout.ts';
import { isQueued } from '../place.ts';
import type { Ticket } from '../queue.ts';
import { type Claim, claimIn, encodeRecord, runIn, type ScheduleRecord, scheduleIn } from './records.ts';
import type { RunRecord } from './types.ts';

/** A claim that is further in the future than this comes from a wrong clock. */
export const MAX_SKEW_MS = 60_000;
const UNCLAIMED = Number.NEGATIVE_INFINITY;

export interface JobState {
  /** The time of the latest claimed tick, or minus infinity. */
  readonly claimedMs: number;
  readonly run: RunRecord | null;
  /** The conditions under which this state is still current. */
  readonly isUnchanged: readonly Comparison[];
  /** The writes that restore a deleted claim, or copy the claim of an earlier release. */
  readonly repairs: readonly PutRequest[];
  readonly hasSchedule: boolean;
  /** Null if the schedule's key is missing or unreadable. */
  readonly schedule: ScheduleRecord | null;
}

const txn = (compare: readonly Comparison[], success: readonly KvRequest[], failure: KvRequest[] = []): TxnRequest => ({
  type: 'txn',
  compare,
  success,
  failure,
});

export class JobKeys {
  readonly #context: Context;
  readonly #name: string;
  /** The key of the claim's copy, or null if this client may not use it. */
  #copyKey: Uint8Array | null;
  #lastClaimedMs = UNCLAIMED;
  #contestedMs = UNCLAIMED;

  constructor(context: Context, fullName: string) {
    this.#context = context;
    this.#name = fullName;
    this.#copyKey = keyOf('name', CLAIM_COPIES + fullName);
  }

  /**
   * Returns the refusal of a new job whose name has data, or `null`. A job with any record only gets a warning, because
   * it has run before, or other instances run it.
   */
  async checkOverlap(call: CallOptions): Promise<KeyOverlap | null> {
    const key = await this.#findDataKey(call);
    if (key === undefined) return null;

    // The records are read last, because the data may come from a run that another instance has just started.
    const { records } = await this.#readRecords(call);
    if (records.every((record) => record === undefined)) return jobOverlap(this.#name, key);

    const message = 'a job shares its prefix with other keys; deleting the prefix aborts its run';
    this.#context.telemetry.log('warn', message, { job: this.#name, key });
    return null;
  }

  /** Stores a schedule unless the job already has it. Returns the time since which the job has had it. */
  async register(own: ScheduleRecord, call: CallOptions): Promise<number> {
    const { root } = this.#context;
    const put = this.#put(SCHEDULE, own);
    const schedule = await root.execute({ type: 'range', key: put.key }, call);
    const stored = scheduleIn(schedule.entries[0]);
    if (stored?.schedule === own.schedule && stored.sinceMs <= own.sinceMs) return stored.sinceMs;

    // An instance that starts at the same moment may store an earlier time, which must not be overwritten.
    const operand = schedule.entries[0]?.modRevision ?? 0;
    const isUnchanged: Comparison = { key: put.key, field: 'modRevision', operator: '=', operand };
    const { succeeded } = await root.execute(txn([isUnchanged], [put]), call);
    return succeeded ? own.sinceMs : this.register(own, call);
  }

  /** Notes that the instances now compete for a tick. If all keys then vanish, the winner's run may have deleted them. */
  noteContested(scheduledMs: number): void {
    this.#contestedMs = scheduledMs;
  }

  async read(call: CallOptions): Promise<JobState> {
    const { keys, records } = await this.#readRecords(call);
    const [schedule, ...stored] = records;
    const [lastTick, lastRun, copy] = stored;
    const claim = claimIn(lastTick);
    if (claim === null && lastTick !== undefined) {
      const key = JSON.stringify(textOf(lastTick.key));
      throw new TypeError(`The key ${key} does not hold a claim. Delete it, or rename the job.`);
    }

    const hasSchedule = schedule !== undefined;
    const copiedMs = claimIn(copy)?.startMs;
    const claimedMs = claim?.startMs ?? this.#recall(copiedMs ?? (hasSchedule ? UNCLAIMED : this.#contestedMs));
    this.#lastClaimedMs = claimedMs;

    const restored = { startMs: claimedMs, token: 0 };
    const repairs: PutRequest[] = [];
    if (claimedMs !== UNCLAIMED && claim === null) repairs.push(this.#put(LAST_TICK, restored));
    if (claimedMs !== UNCLAIMED && copiedMs !== claimedMs) repairs.push(...this.#copy(restored));

    const isUnchanged = keys
      .slice(1)
      .map(
        (key, i): Comparison => ({ key, field: 'modRevision', operator: '=', operand: stored[i]?.modRevision ?? 0 }),
      );
    return { claimedMs, run: runIn(lastRun), isUnchanged, repairs, hasSchedule, schedule: scheduleIn(schedule) };
  }

  /** Writes the keys that a state lacks, unless it has changed. */
  async repair({ isUnchanged, repairs, hasSchedule }: JobState, own: ScheduleRecord, call: CallOptions): Promise<void> {
    const writes = hasSchedule ? repairs : [...repairs, this.#put(SCHEDULE, own)];
    if (writes.length === 0) return;
    const response = await this.#execute(txn(isUnchanged, writes), call);
    if (response?.succeeded && !hasSchedule) {
      this.#context.telemetry.log('warn', 'restored the deleted keys of a job', { job: this.#name });
    }
  }

  /**
   * Records a run if the lock is held and the state is unchanged, and returns whether it was unchanged. The start of a
   * first attempt also claims its tick.
   *
   * @throws LeaseEnded if the lock is lost.
   */
  async advance(ticket: Ticket, from: JobState, run: RunRecord, call: CallOptions): Promise<boolean> {
    const success = [this.#put(LAST_RUN, run)];
    if (run.outcome === 'running' && run.attempt === 1) {
      assert(run.scheduledMs > from.claimedMs, 'claims only move forward');
      const claim = { startMs: run.scheduledMs, token: run.token };
      success.push(this.#put(LAST_TICK, claim), ...this.#copy(claim));
    }

    const isHeld = this.#isHeld(ticket);
    const response = await this.#execute(txn([...isHeld, ...from.isUnchanged], success, [txn(isHeld, [])]), call);
    if (response === null) return false;

    if (response.succeeded) {
      this.#lastClaimedMs = Math.max(from.claimedMs, run.scheduledMs);
    } else if (!(response.responses[0] as TxnResponse).succeeded) {
      throw new LeaseEnded('key-deleted');
    }
    return response.succeeded;
  }

  /** Records a run's outcome if the lock is still held. Otherwise the next holder records it as crashed. */
  async finish(ticket: Ticket, run: RunRecord, call: CallOptions): Promise<void> {
    await this.#context.root.execute(txn(this.#isHeld(ticket), [this.#put(LAST_RUN, run)]), call);
  }

  /** Reads the schedule, the claim, the last run and the claim's copy, in this order. */
  async #readRecords(call: CallOptions): Promise<{ keys: Uint8Array[]; records: (KeyValue | undefined)[] }> {
    const keys = [SCHEDULE, LAST_TICK, LAST_RUN].map((child) => keyUnder(this.#name, child));
    if (this.#copyKey !== null) keys.push(this.#copyKey);
    const reads = keys.map((key) => ({ type: 'range', key }) as const);
    const response = await this.#execute(txn([], reads), call);
    if (response === null) return this.#readRecords(call);
    return { keys, records: response.responses.map((each) => (each as RangeResponse).entries[0]) };
  }

  /** Returns a key of the application under `name/`, or the key `name` itself. */
  async #findDataKey(call: CallOptions): Promise<string | undefined> {
    const { root } = this.#context;
    const request = { type: 'range', ...rangeUnder(this.#name), keysOnly: true } as const;
    for await (const { entries } of pagesOf(root, request, DEFAULT_PAGE_SIZE, call)) {
      const key = firstDataKey(entries);
      if (key !== undefined) return key;
    }

    try {
      const own = await root.execute({ type: 'range', key: keyOf('name', this.#name), keysOnly: true }, call);
      return firstDataKey(own.entries);
    } catch (error) {
      // An etcd user may have access to `name/` alone. The key `name` is then not among its data.
      if (!isDenied(error)) throw error;
      return undefined;
    }
  }

  /** Returns the time of a missing claim. Deleting a claim from a wrong clock is the documented way to resume a job. */
  #recall(knownMs: number): number {
    const maxMs = wallNow(this.#context) + MAX_SKEW_MS;
    return Math.max(UNCLAIMED, ...[knownMs, this.#lastClaimedMs].filter((ms) => ms <= maxMs));
  }

  /** Returns null if etcd denies the request. Later requests then leave the copy out. */
  async #execute(request: TxnRequest, call: CallOptions): Promise<TxnResponse | null> {
    const { root, telemetry } = this.#context;
    try {
      return await root.execute(request, call);
    } catch (error) {
      if (this.#copyKey === null || !isDenied(error)) throw error;
      const fields = { job: this.#name, key: textOf(this.#copyKey) };
      telemetry.log('warn', 'a job cannot keep a copy of its claim; let the etcd user read and write this key', fields);
      this.#copyKey = null;
      return null;
    }
  }

  /** A ticket's own key is relative to its namespace. */
  #isHeld(ticket: Ticket): Comparison[] {
    return isQueued({ ...ticket, key: contenderKey(this.#name, ticket.lease.id) });
  }

  #copy(claim: Claim): PutRequest[] {
    return this.#copyKey === null ? [] : [{ type: 'put', key: this.#copyKey, value: encodeRecord(claim) }];
  }

  #put(child: string, record: Claim | ScheduleRecord | RunRecord): PutRequest {
    return { type: 'put', key: keyUnder(this.#name, child), value: encodeRecord(record) };
  }
}
