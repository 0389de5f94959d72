/** A client process of the store, which can be paused, cut off or killed. Its link also has the usual faults. */
import { below, between } from '@dsys/core';
import type { ServiceEnv } from '@dsys/sim';
import { Kv } from '../../src/api/kv.ts';
import type { KvBackend } from '../../src/backend.ts';
import { borrow } from '../../test/backends.ts';
import { DRIFT_PPM } from '../drift.ts';
import { faultyLink } from '../recipes/faulty-link.ts';

export class ClientProcess {
  private readonly env: ServiceEnv;
  /** The timers that became due during a pause. Requests and responses also travel by timers. */
  private readonly overdue: (() => void)[] = [];
  private cutUntilMs = 0;
  /** It is `paused` until it has run all overdue timers. */
  state: 'running' | 'paused' | 'killed' = 'running';
  /** All work of a `broken` process throws. The work of a `hung` one does not return after a lost lease. */
  defect: 'broken' | 'hung' | undefined;
  pauses = 0;
  /** The leases whose revocation this process has sent. */
  readonly revoked = new Set<bigint>();
  readonly kv: Kv;
  readonly sleep: (ms: number) => Promise<void>;

  constructor(env: ServiceEnv, store: KvBackend, isFaulty: () => boolean) {
    this.env = env;
    const rate = 1 + (between(env.random, 0, 2 * DRIFT_PPM) - DRIFT_PPM) / 1e6;
    const wakeAfter = (delayMs: number, wake: () => void): (() => void) => {
      let isCancelled = false;
      const run = (): void => void (isCancelled || wake());
      const cancel = env.clock.wakeAfter(delayMs / rate, () => {
        if (this.state === 'running') run();
        else this.overdue.push(run);
      });
      return () => {
        isCancelled = true;
        cancel();
      };
    };
    this.sleep = (ms) => new Promise((resolve) => wakeAfter(ms, resolve));
    const now = (): number => env.clock.now() * rate;
    const clock = { ...env.clock, now, wakeAfter, sleep: this.sleep, nextTurn: (run: () => void) => wakeAfter(0, run) };
    this.kv = new Kv(faultyLink({ ...env, clock }, this.behindPartition(store), isFaulty), clock);
  }

  /** Resumes the overdue timers in random order, so that a response can overtake the timer that ends a lease. */
  async pause(ms: number): Promise<void> {
    const { clock, random } = this.env;
    this.state = 'paused';
    this.pauses++;
    await clock.sleep(ms);
    while (this.overdue.length > 0) {
      this.overdue.splice(below(random, this.overdue.length), 1)[0]!();
      await clock.sleep(0);
    }
    this.state = 'running';
  }

  cutOff(ms: number): void {
    this.cutUntilMs = this.env.clock.now() + ms;
  }

  kill(): void {
    this.state = 'killed';
  }

  /** Holds requests and changes until the partition heals, which is usually after their callers have given up. */
  private behindPartition(store: KvBackend): KvBackend {
    const { clock } = this.env;
    const healed = async (): Promise<void> => {
      while (clock.now() < this.cutUntilMs) await clock.sleep(this.cutUntilMs - clock.now() + 1);
    };
    return borrow(store, {
      newLeaseId: () => store.newLeaseId!(),
      execute: (request) => healed().then(() => store.execute(request)),
      grantLease: (ttlSeconds, id) => healed().then(() => store.grantLease(ttlSeconds, id)),
      renewLease: (id) => healed().then(() => store.renewLease(id)),
      revokeLease: (id) => {
        this.revoked.add(id);
        return healed().then(() => store.revokeLease(id));
      },
      async watch(request) {
        const stream = await healed().then(() => store.watch(request));
        return { createdAt: 0, progress: 0, next: () => stream.next().finally(healed), close: () => stream.close() };
      },
    });
  }
}
