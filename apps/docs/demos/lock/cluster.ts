/**
 * Three processes that compete for one lock, and the resource that it guards. Each process runs a real `@dsys/kv` member
 * with an in-memory disk and network, on virtual time.
 */
import { seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type { KvMember } from '@dsys/kv';
import { openKvIn } from '@dsys/kv/testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { ProcessClock } from './process-clock.ts';
import { IDS, type Id } from './processes.ts';

export const TTL_SECONDS = 5;
/** The time that a holder needs to prepare each write. */
const WORK_MS = 2_000;
/** The resolution of virtual time. Messages and disk writes take none. */
export const TICK_MS = 100;
const LOCK = 'job';

type Fact =
  | { readonly type: 'paused' | 'resumed' }
  /** `lost`: the process has noticed that its lock has ended. */
  | { readonly type: 'acquired' | 'lost'; readonly token: number }
  /** `highest`: the highest token that the resource had seen before this write. */
  | { readonly type: 'write'; readonly token: number; readonly highest: number; readonly isAccepted: boolean };
export type LockEvent = Fact & { readonly id: Id; readonly atMs: number };

/** The lock according to the store. `unavailable`: no majority has answered. */
export type StoreView = { readonly token: number; readonly remainingSeconds: number } | 'free' | 'unavailable';

export class LockCluster {
  readonly #clock = new ManualClock();
  readonly #clocks = new Map(IDS.map((id) => [id as string, new ProcessClock(this.#clock)]));
  readonly #members = new Map<Id, KvMember>();
  #startMs = 0;
  #failure: { readonly error: unknown } | null = null;
  readonly events: LockEvent[] = [];
  /** Whether the resource rejects a token below the highest one that it has seen. */
  checksTokens = true;
  highestToken = 0;
  store: StoreView = 'free';

  /** Resolves once the members have elected a Raft leader. They request the lock during the first ticks. */
  static async start(): Promise<LockCluster> {
    const cluster = new LockCluster();
    await cluster.#start();
    return cluster;
  }

  get nowMs(): number {
    return this.#clock.now() - this.#startMs;
  }

  isPaused(id: string): boolean {
    return this.#clocks.get(id)?.isPaused === true;
  }

  async setPaused(id: Id, isPaused: boolean): Promise<void> {
    if (isPaused === this.isPaused(id)) return;
    this.#record(id, { type: isPaused ? 'paused' : 'resumed' });
    this.#clocks.get(id)![isPaused ? 'pause' : 'resume']();
    await this.#clock.settle();
  }

  /** Advances virtual time by `TICK_MS`. Rejects if a process has failed. */
  async tick(): Promise<void> {
    this.#clock.advance(TICK_MS);
    await this.#clock.settle();
    if (this.#failure !== null) throw this.#failure.error;
  }

  async #start(): Promise<void> {
    const network = memoryNetwork();
    network.lose(({ to }) => this.isPaused(to));
    const random = seededRandom(1);
    for (const id of IDS)
      this.#spawn(async () => {
        const clock = this.#clocks.get(id)!;
        this.#members.set(
          id,
          await openKvIn({ id, clock, random, transport: network.join(id), storage: openMemory() }),
        );
      });
    while (this.#members.size < IDS.length) await this.tick();
    this.#startMs = this.#clock.now();
    // The Raft leader queues last, so that pausing the first holder does not also cause an election.
    const { leader } = this.#members.get('n1')!;
    IDS.toSorted((a, b) => Number(a === leader) - Number(b === leader)).forEach((id, i) => {
      this.#clocks.get(id)!.wakeAfter((i + 1) * TICK_MS, () => this.#spawn(() => this.#compete(id)));
    });
    this.#spawn(() => this.#observe());
  }

  /** The application in each process. `index.md` shows the same loop. */
  async #compete(id: Id): Promise<never> {
    const clock = this.#clocks.get(id)!;
    for (;;) {
      await this.#members
        .get(id)!
        .withLock(
          LOCK,
          async ({ token, signal }) => {
            this.#record(id, { type: 'acquired', token });
            while (!signal.aborted) {
              await new Promise<void>((resolve) => clock.wakeAfter(WORK_MS, resolve));
              this.#write(id, token);
            }
            this.#record(id, { type: 'lost', token });
          },
          { ttlSeconds: TTL_SECONDS },
        )
        .catch((error: unknown) => {
          if (!(error instanceof OutcomeUnknown && error.code === 'lock-lost')) throw error;
        });
    }
  }

  #write(id: Id, token: number): void {
    const highest = this.highestToken;
    this.#record(id, { type: 'write', token, highest, isAccepted: token >= highest || !this.checksTokens });
    this.highestToken = Math.max(highest, token);
  }

  /** Polls the store for the page, through a member that is running. */
  async #observe(): Promise<never> {
    let shownMs = 0;
    for (;;) {
      await new Promise<void>((resolve) => this.#clock.wakeAfter(2 * TICK_MS, resolve));
      const id = IDS.findLast((each) => !this.isPaused(each));
      const askedMs = this.nowMs;
      // A read through a member that is then paused returns late, so no poll waits for it, and its result is ignored.
      this.#spawn(async () => {
        const view = id === undefined ? 'unavailable' : await holderIn(this.#members.get(id)!);
        if (askedMs > shownMs) [this.store, shownMs] = [view, askedMs];
      });
    }
  }

  #record(id: Id, fact: Fact): void {
    this.events.push({ ...fact, id, atMs: this.nowMs });
  }

  #spawn(task: () => Promise<unknown>): void {
    task().catch((error: unknown) => (this.#failure ??= { error }));
  }
}

/** The contender with the lowest create revision holds the lock, and that revision is its token. */
async function holderIn(kv: KvMember): Promise<StoreView> {
  const options = { timeoutMs: 2 * TICK_MS };
  try {
    const { entries } = await kv.list({ prefix: `${LOCK}/`, ...options });
    const [first] = entries.toSorted((a, b) => a.createRevision - b.createRevision);
    const lease = first === undefined ? null : await kv.backend.leaseStatus(first.lease, false, options);
    return lease === null ? 'free' : { token: first!.createRevision, remainingSeconds: lease.remainingSeconds };
  } catch (error) {
    if (error instanceof NotApplied || error instanceof OutcomeUnknown) return 'unavailable';
    throw error;
  }
}
