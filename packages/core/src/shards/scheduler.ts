/**
 * Decides when a client's calls start. It affects only progress, because the shards check every lock themselves.
 *
 *     admission ─► a queue per key that the call will lock ─► the window of its shards ─► `coordinator.ts`
 *
 * The key queues let one call at a time ask for a lock, so the others cost the shard nothing. A call enters them in
 * sorted order and before it holds any lock, which prevents deadlock. The window keeps a burst from taking more locks
 * than it can commit in time. Each set of shards has its own queues, so a shard that is down delays only its own calls.
 */
import { NotApplied } from '../replicated/errors.ts';
import { type Admission, refuse, withoutStack } from '../service/client/admission.ts';
import { CallQueue } from '../service/client/call-queue.ts';
import type { Deadline } from '../service/deadline.ts';

/**
 * The calls in flight on one shard. Transactions divide as many among the other shards. Calls that start together take each
 * later step together, so a larger window can block a member in this process for longer than its election timeout.
 */
const WINDOW_CALLS = 128;
/** A call on one key is much cheaper, so it takes only this part of a slot. */
const SINGLE_KEY_SHARE = 1 / 4;
const MIN_WINDOW_CALLS = 16;
/**
 * The size that the budget counts per waiting call. It takes about half as much again, so the default budget fills
 * 60 % of the heap. Counting all of it would refuse bursts that fit, such as 200,000 calls in 512 MiB.
 */
const BYTES_PER_CALL = 950;
const BYTES_PER_KEY_QUEUE = 1_500;
/** Limit on the calls that have left their window to wait for a lock, which bounds their memory. */
const MAX_BLOCKED_CALLS = 4_096;
/** Each key queue with waiting calls has a timer, so they tick less often when there are many. */
const QUEUE_SWEEPS_PER_MS = 10;
/** Number of sets of shards that each get the full share of the budget that `Admission` guarantees. */
const GUARANTEED_GROUPS = 8;

const KEY_TIMEOUT =
  'The call timed out behind earlier calls on one of its keys: the key is locked or overloaded. status() shows the shard that a lock waits for.';

/** A running call's slot in its window. */
export interface Permit {
  /** Frees the slot, so that a locked key does not delay calls on other keys. */
  onBlocked(): void;
  /** A request that has outlived the call, and keeps the slot until it ends. It never rejects. */
  lateRequest: Promise<unknown> | null;
}

interface Call {
  readonly shards: readonly number[];
  readonly isSingleKey: boolean;
  /** Sorted, and without duplicates. */
  readonly keysToLock: readonly string[];
  /** The memory of its keys and arguments. */
  readonly bytes: number;
  readonly deadline: Deadline;
  start(permit: Permit): Promise<unknown>;
}

/** The unfinished calls on one set of shards. */
interface Group {
  readonly name: string;
  readonly window: CallQueue;
  readonly keys: Map<string, { readonly queue: CallQueue; calls: number }>;
  bytes: number;
}

interface Admitted {
  readonly call: Call;
  readonly group: Group;
  readonly bytes: number;
  resolve(result: unknown): void;
  reject(error: unknown): void;
  /** Lets the next calls on its keys proceed. */
  releaseKeys: (() => void) | null;
}

export class Scheduler {
  private readonly admission: Admission;
  private readonly transactionWindow: number;
  private readonly maxTurnMs: number;
  private readonly groups = new Map<string, Group>();
  private readonly keyWindow = {
    maxCalls: 1,
    extraSweepMs: () => Math.floor(this.contendedKeys / QUEUE_SWEEPS_PER_MS),
  };
  private contendedKeys = 0;
  private blockedCalls = 0;
  private isClosed = false;

  /** @param maxTurnMs - Time after which a stalled call stops holding back the next one on its keys. */
  constructor(admission: Admission, shardCount: number, maxTurnMs: number) {
    this.admission = admission;
    this.transactionWindow = Math.max(MIN_WINDOW_CALLS, WINDOW_CALLS / (shardCount - 1));
    this.maxTurnMs = maxTurnMs;
  }

  /** Settles as `call.start` does, or rejects with `NotApplied` and never starts the call. */
  run(call: Call): Promise<unknown> {
    if (this.isClosed) return Promise.reject(this.admission.closedError());
    const group = this.groupOf(call.shards);
    const refusal = this.admission.refusal(group.bytes * Math.max(1, this.groups.size / GUARANTEED_GROUPS));
    if (refusal !== null) return refuse(refusal);
    const bytes = call.bytes + BYTES_PER_CALL + BYTES_PER_KEY_QUEUE * call.keysToLock.length;
    group.bytes += bytes;
    return new Promise((resolve, reject) => this.enter({ call, group, bytes, resolve, reject, releaseKeys: null }, 0));
  }

  /** Rejects the waiting calls, and all later ones. */
  close(): void {
    this.isClosed = true;
    for (const { window, keys } of this.groups.values()) {
      window.close();
      for (const { queue } of keys.values()) queue.close();
    }
  }

  private groupOf(shards: readonly number[]): Group {
    const name = shards.join();
    let group = this.groups.get(name);
    if (group === undefined) {
      const maxCalls = shards.length === 1 ? WINDOW_CALLS : this.transactionWindow;
      group = { name, window: new CallQueue(this.admission, { maxCalls }), keys: new Map(), bytes: 0 };
      this.groups.set(name, group);
    }
    return group;
  }

  /** Enters the queue of the key at this position, or the window after the last key. */
  private enter(admitted: Admitted, position: number): void {
    const { call, group, bytes } = admitted;
    if (position < call.keysToLock.length) {
      this.enterKeyQueue(admitted, position);
    } else {
      group.window
        .run(() => this.start(admitted), call.deadline, bytes, call.isSingleKey ? SINGLE_KEY_SHARE : 1)
        .catch((error) => this.drop(admitted, error));
    }
  }

  private enterKeyQueue(admitted: Admitted, position: number): void {
    const { call, group, bytes } = admitted;
    const key = call.keysToLock[position]!;
    const entry = group.keys.get(key) ?? { queue: new CallQueue(this.admission, this.keyWindow), calls: 0 };
    group.keys.set(key, entry);
    entry.calls++;
    if (entry.calls === 2) this.contendedKeys++;

    const leave = (): void => {
      entry.calls--;
      if (entry.calls === 1) this.contendedKeys--;
      if (entry.calls === 0) group.keys.delete(key);
    };

    entry.queue
      .run(() => this.holdKey(admitted, position), call.deadline, bytes)
      .then(leave, (error: NotApplied) => {
        leave();
        this.drop(
          admitted,
          error.code === 'timeout' ? withoutStack(() => new NotApplied('timeout', KEY_TIMEOUT)) : error,
        );
      });
  }

  /** Resolves when the next call on this key may proceed. */
  private holdKey(admitted: Admitted, position: number): Promise<void> {
    const releaseEarlier = admitted.releaseKeys;
    return new Promise((release) => {
      admitted.releaseKeys = () => {
        release();
        releaseEarlier?.();
      };
      this.enter(admitted, position + 1);
    });
  }

  /** Resolves when the call's slot in the window is free. */
  private start(admitted: Admitted): Promise<void> {
    const { call, resolve, reject, releaseKeys } = admitted;
    const cancelRelease = releaseKeys && this.admission.clock.wakeAfter(this.maxTurnMs, releaseKeys);
    return new Promise((freeSlot) => {
      let isBlocked = false;
      const permit: Permit = {
        lateRequest: null,
        onBlocked: () => {
          if (isBlocked || this.blockedCalls >= MAX_BLOCKED_CALLS) return;
          isBlocked = true;
          this.blockedCalls++;
          freeSlot();
        },
      };

      const free = (): void => {
        if (isBlocked) this.blockedCalls--;
        this.remove(admitted);
        freeSlot();
      };

      const endWith = (settle: (outcome: unknown) => void) => (outcome: unknown) => {
        cancelRelease?.();
        releaseKeys?.();
        if (permit.lateRequest === null) {
          free();
        } else {
          void permit.lateRequest.then(free);
        }
        settle(outcome);
      };

      call.start(permit).then(endWith(resolve), endWith(reject));
    });
  }

  private drop(admitted: Admitted, error: unknown): void {
    admitted.releaseKeys?.();
    this.remove(admitted);
    admitted.reject(error);
  }

  private remove({ group, bytes }: Admitted): void {
    group.bytes -= bytes;
    if (group.bytes === 0) this.groups.delete(group.name);
  }
}
