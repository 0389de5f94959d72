/**
 * Bounds the bytes of the results that the session table caches for retries. A caller acknowledges results with its next
 * command, so one that is idle or has crashed would leave them in memory and in snapshots until its session expires.
 *
 * The leader acknowledges them in the caller's place, with a keep-alive.
 *
 * Guarantee: no command runs twice. The keep-alive raises the session's `firstUnanswered` above the dropped results, and the
 * table never applies a command below that number. The caller reports such a retry as `OutcomeUnknown`.
 */
import { encodeCommand } from '../../../sessions/commands.ts';
import type { CachedResults } from '../../../sessions/table.ts';
import { deadlineIn } from '../../deadline.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';

/** Twice the default timeout, so the caller has usually stopped retrying. A new leader counts from the start. */
const IDLE_MS = 60_000;
const MAX_IDLE_BYTES = 8 * 2 ** 20;
const MAX_TOTAL_BYTES = 256 * 2 ** 20;
const ATTEMPT_MS = 2_000;

export type EvictionContext = Pick<Replica, 'clock' | 'forwarder' | 'id' | 'leader' | 'machine'>;

export class ResultEviction implements Part {
  readonly intervalMs = 1_000;
  private readonly context: EvictionContext;
  /** By session, the time at which this leader first saw its latest command. */
  private seen = new Map<number, { readonly lastSequence: number; readonly atMs: number }>();
  /** The size of all results at the latest tick, or 0 if this member did not lead. */
  private cachedBytes = 0;

  constructor(context: EvictionContext) {
    this.context = context;
  }

  async tick(): Promise<void> {
    const { id, leader, clock, machine, forwarder } = this.context;
    const evicted = this.select(leader === id ? machine.cachedResults() : [], clock.now());
    const deadline = deadlineIn(clock, ATTEMPT_MS);
    const acknowledge = ({ session, lastSequence }: CachedResults): Promise<unknown> =>
      forwarder.submit(encodeCommand({ type: 'keepAlive', session, firstUnanswered: lastSequence + 1 }), deadline);
    await Promise.allSettled(evicted.map(acknowledge));
  }

  /** Results that fit within the smaller limit stay, however long they are idle. */
  isPending(): boolean {
    return this.cachedBytes > MAX_IDLE_BYTES;
  }

  /** Keeps the results of the most recently used sessions, as far as they fit, and returns the others. */
  private select(cached: readonly CachedResults[], now: number): CachedResults[] {
    const before = this.seen;
    this.seen = new Map();
    this.cachedBytes = cached.reduce((sum, { bytes }) => sum + bytes, 0);
    const evicted: CachedResults[] = [];
    let idleBytes = 0;
    let totalBytes = 0;

    for (const results of cached.toReversed()) {
      const { session, lastSequence, bytes } = results;
      const known = before.get(session);
      const seen = known?.lastSequence === lastSequence ? known : { lastSequence, atMs: now };
      this.seen.set(session, seen);

      const ownIdleBytes = now - seen.atMs >= IDLE_MS ? bytes : 0;
      if (idleBytes + ownIdleBytes > MAX_IDLE_BYTES || totalBytes + bytes > MAX_TOTAL_BYTES) {
        evicted.push(results);
        continue;
      }

      idleBytes += ownIdleBytes;
      totalBytes += bytes;
    }

    return evicted;
  }
}
