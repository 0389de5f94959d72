/** The simulated application's work, which checks the guarantees of `distribute` as it runs. */
import { between, chance } from '@dsys/core';
import type { ServiceEnv } from '@dsys/sim';
import type { KvBackend } from '../../src/backend.ts';
import type { Assignment } from '../../src/distribute/index.ts';
import type { ClientProcess } from './process.ts';

const EXCLUSION = 'no two running workers hold an item with unaborted signals';
const FENCING = 'tokens rise, and a guard holds exactly as long as the claim';

const HANDED_OVER = 'a worker saves its state during a handover';
const LOST = 'a worker loses its lease';
const FENCED = "a paused worker's guarded write is refused";
const RESTARTED = 'failed work is restarted';
const HUNG = 'work hangs after a lost lease';

export const INVARIANTS = [
  { invariant: EXCLUSION, cases: [HANDED_OVER, LOST, RESTARTED, HUNG] },
  { invariant: FENCING, cases: [FENCED] },
];

interface Run extends Assignment {
  readonly process: ClientProcess;
  readonly pausesBefore: number;
  hasReturned: boolean;
}

export class Checker {
  private readonly env: ServiceEnv;
  private readonly store: KvBackend;
  private readonly isFaulty: () => boolean;
  private readonly runs = new Map<string, Run[]>();
  /** The items whose work throws in every process. */
  readonly poisoned = new Set<string>();

  constructor(env: ServiceEnv, store: KvBackend, isFaulty: () => boolean) {
    this.env = env;
    this.store = store;
    this.isFaulty = isFaulty;
  }

  /** Returns the running processes that work on an item with an unaborted signal. */
  holdersOf(item: string): ClientProcess[] {
    const runs = this.runs.get(item) ?? [];
    return runs
      .filter(({ signal, process }) => !signal.aborted && process.state === 'running')
      .map((run) => run.process);
  }

  async work(process: ClientProcess, assignment: Assignment): Promise<void> {
    const { random, note } = this.env;
    const { signal, stopped } = assignment;
    const run = this.started({ ...assignment, process, pausesBefore: process.pauses, hasReturned: false });
    try {
      if (process.defect === 'broken' || this.poisoned.has(run.item)) throw new Error('The work cannot start.');

      while (!signal.aborted && this.isFaulty()) {
        await Promise.race([process.sleep(between(random, 100, 3_000)), stopped]);
        if (this.isFaulty() && chance(random, 0.1)) throw new Error('The work failed.');
        if (this.isFaulty() && chance(random, 0.05)) return;
        if (!signal.aborted) await this.save(run);
      }
      await stopped;
      if (signal.reason.code === 'not-renewed') note('covered', LOST);
      while (process.defect === 'hung' && signal.reason.code === 'not-renewed') {
        note('covered', HUNG);
        await process.sleep(1_000);
      }

      // Some work ignores its signal for longer than a TTL.
      await process.sleep(between(random, 0, this.isFaulty() && chance(random, 0.1) ? 4_000 : 200));
      if (await this.save(run)) note('covered', HANDED_OVER);
    } finally {
      run.hasReturned = true;
      if (process.revoked.has(run.guard.lease as bigint))
        note(FENCING, `The lease of ${run.item} was revoked before its work had returned.`);
    }
  }

  private started(run: Run): Run {
    const { note } = this.env;
    const { item, token, process } = run;
    const earlier = this.runs.get(item) ?? [];
    const last = earlier.at(-1);
    if (this.holdersOf(item).length > 0) note(EXCLUSION, `${item} got the token ${token} before a signal had aborted.`);
    if (earlier.some((each) => each.process === process && !each.hasReturned))
      note(EXCLUSION, `One process runs the work on ${item} twice.`);
    if (last?.token === token && last.process === process) note('covered', RESTARTED);
    else if (token <= (last?.token ?? 0)) note(FENCING, `For ${item}, the token ${token} follows ${last!.token}.`);
    this.runs.set(item, [...earlier, run]);
    return run;
  }

  /** Makes a guarded write, and returns whether the store confirmed it. */
  private async save({ item, token, guard, process, pausesBefore }: Run): Promise<boolean> {
    const { note } = this.env;
    const isStale = this.runs.get(item)!.at(-1)!.token > token;
    const outcome = await process.kv
      .txn({ if: [guard], do: [{ put: `state/${item}`, value: String(token), previous: true }] })
      .catch(() => null);
    if (outcome === null) return false;
    if (outcome.succeeded) {
      if (isStale || Number(outcome.results[0].previous?.text()) > token)
        note(FENCING, `For ${item}, a write with the stale token ${token} was accepted.`);
      return true;
    }
    if (process.pauses > pausesBefore) note('covered', FENCED);
    if ((await this.store.leaseStatus(guard.lease as bigint, false)) !== null)
      note(FENCING, `The claim ${token} of ${item} was released before its work had returned.`);
    return false;
  }
}
