/**
 * Detects nondeterministic commands. The leader appends a `check` entry, each member hashes its state at that index,
 * and reports the checksum through the log. Every member then sees the same reports.
 *
 * A check loads all members at once, so by default its interval grows with its cost. The reports also let a member
 * verify its replay after a restart, so the interval is as short as that cost allows. New code arrives with a restart,
 * so a restarted member requests further checks for a while. `divergence/quarantine.ts` acts on the reports.
 *
 * Commands run while a member hashes. It applies the report that completes a majority only once it has its own checksum,
 * because it must not answer after being outvoted. So that this does not pause the slowest member, a busy member delays
 * its report.
 */

import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import type { Standing } from '../../../replicated/registry.ts';
import { openRepair } from '../../../replicated/repairs.ts';
import type { Part } from '../../member/part.ts';
import type { Replica } from '../../member/replica.ts';
import { withResetAdvice } from '../../releases/development-data.ts';
import { differ, tally } from '../majority.ts';
import { CORRECTION, chooseState, EDITED, listReports, repairWarnings } from '../remedies.ts';
import type { CheckObserver } from './check-relay.ts';
import { ReportWait, type ReportWaitContext } from './report-wait.ts';
import { type StateHash, StateHasher } from './state-hasher.ts';

const UNSERIALIZABLE_REMEDY =
  'The log cannot be compacted while the state has this value. Correct the command so that it computes the same values as before, but stores them as plain data. Deploy it with a short outage (see state-not-serializable in the guide "Health codes").';

export type CheckContext = ReportWaitContext &
  Pick<
    Replica,
    | 'checks'
    | 'events'
    | 'family'
    | 'id'
    | 'leader'
    | 'machine'
    | 'runner'
    | 'settings'
    | 'signal'
    | 'silenceMs'
    | 'trySystem'
  >;

/** Lets a custom state machine take part in state checks. */
export interface CustomStateCheck {
  /** Captures the state synchronously, and hashes it while further entries are applied. Null skips this check. */
  checksum(): Promise<string | null>;
  /** The likely cause of a difference, as a sentence. */
  readonly cause: string;
  /** The CLI's command family for this service. */
  readonly family: string;
}

const TIME_SHARE = 0.005;
const MIN_INTERVAL_MS = 5_000;
/**
 * Limits the effect of a process that was suspended during a check. It takes two slow checks to lengthen the interval,
 * and one fast check to restore it.
 */
const MAX_INTERVAL_MS = 3_600_000;
/** For this time after a restart, the default interval is shorter by `RESTART_SPEEDUP`. */
const AFTER_RESTART_MS = 300_000;
const RESTART_SPEEDUP = 5;
/** A check that takes this long is logged, because it explains slow calls. */
const LOGGED_COST_MS = 20;
/** The other members may need this many times as long for a check as this one. */
const PEER_COST_FACTOR = 10;
/** A busy member delays its report by this share of the time that its hash took. A peer may be that much slower without a pause. */
const REPORT_DELAY_SHARE = 0.5;
/** After a shorter hash, a slower peer pauses only briefly, and the report is not delayed. */
const MIN_DELAYED_HASH_MS = 100;
/** Maximum time by which the last check delays `close()`. */
export const CLOSING_CHECK_MS = 2_000;

/** A member's result of a check. It has no checksum if the state could not be hashed. */
interface Result {
  readonly index: number;
  readonly checksum: string | undefined;
  readonly standing: Standing;
  /** Until this time, it is reported only if that can pause no member. */
  readonly reportAtMs: number;
}

export const defaultCheckIntervalMs = (costMs: number): number =>
  Math.min(Math.max(MIN_INTERVAL_MS, costMs / TIME_SHARE), MAX_INTERVAL_MS);

export class StateCheck implements CheckObserver, Part {
  hasStarted = false;
  /** Time from the latest check to its report. Before the first, the duration of the restore is an estimate. */
  costMs = 0;
  pendingCheck: Promise<void> | undefined;
  /** It is a separate background task, because a report can block this one. */
  readonly wait: ReportWait;
  private readonly context: CheckContext;
  private readonly hasRestarted: () => boolean;
  private readonly hasher: StateHasher;
  private latestHash: StateHash | null = null;
  /** The time for which the latest hash had the thread. */
  private workMs = 0;
  /** That of the hash before it. The lower of the two sets the interval, because one may include a pause. */
  private previousWorkMs = Number.POSITIVE_INFINITY;
  private own: Result = { index: 0, checksum: undefined, standing: 'independent', reportAtMs: 0 };
  private reportedIndex = 0;
  private isReporting = false;
  private hashesInFlight = 0;
  private idleSince = 0;
  private frequentUntilMs = 0;
  private announcedIndex = 0;
  /** The latest difference. It is reported until all members agree in a later check. */
  private difference: string | null = null;

  constructor(context: CheckContext, hasRestarted: () => boolean) {
    this.context = context;
    this.hasRestarted = hasRestarted;
    this.hasher = new StateHasher(context);
    this.wait = new ReportWait(context, this);
  }

  /** Call it once the member has caught up to the format floor, so that the checks in an old log cost nothing. */
  start(): void {
    const { checks, clock, runner } = this.context;
    this.hasStarted = true;
    this.idleSince = clock.now();
    this.frequentUntilMs = this.idleSince + (this.hasRestarted() && runner !== null ? AFTER_RESTART_MS : 0);
    this.costMs = runner?.serializer.restoreMs ?? 0;
    this.workMs = this.costMs;
    checks.passTo(this);
  }

  /** Time within which a running member reports a check, in milliseconds. */
  get reportTimeoutMs(): number {
    return this.context.silenceMs + PEER_COST_FACTOR * this.costMs;
  }

  /** Whether the snapshot of `close()` would make unchecked commands permanent, and a check can finish in time. */
  get isDueAtClose(): boolean {
    const { leader, machine, quarantine, runner, settings } = this.context;
    if (!this.hasStarted || runner === null || leader === null || settings.checkIntervalMs === 0) return false;
    const hasUnchecked = machine.commandIndex > quarantine.agreedAt;
    return hasUnchecked && this.costMs < CLOSING_CHECK_MS;
  }

  /** Whether the latest check will never have this member's report. An idle cluster may then never reach a verdict. */
  get hasMissedCheck(): boolean {
    const { checkIndex, checksums } = this.context.machine.registry;
    const isPassed = checkIndex > this.own.index && this.hashesInFlight === 0;
    return isPassed && checksums.every(({ id }) => id !== this.context.id);
  }

  onCheck(index: number): Promise<void> | undefined {
    const { id, runner, machine, quarantine, settings } = this.context;
    const warn = (error: unknown) => settings.log('warn', 'the state check failed', { node: id, error: String(error) });
    if (runner === null) {
      this.check(index, () => this.hashCustomState()).catch(warn);
      return undefined;
    }

    // During an exclusion or a repair, a single report can give the verdict.
    const isConcurrent = runner.savesForReaders && !quarantine.isExcluded && openRepair(machine.registry) === null;
    const checked = this.check(index, () => this.hasher.hash());
    if (!isConcurrent) return checked;

    const pending: Promise<void> = checked.catch(warn).then(() => {
      if (this.pendingCheck === pending) this.pendingCheck = undefined;
    });
    this.pendingCheck = pending;
    return undefined;
  }

  onReport(): void {
    if (this.context.quarantine.hasVerdict) this.hasher.forget();
    this.wait.review();
  }

  /** Reports this member's checksum, compares the reports, and starts a check if one is due. */
  async tick(): Promise<void> {
    await this.report();
    this.compare();
    if (!this.isDue()) return;
    // A follower that lags may not have applied the latest check yet.
    if (this.context.leader !== this.context.id && !((await this.context.sync()) && this.isDue())) return;
    this.idleSince = this.context.clock.now();
    await this.context.trySystem({ type: 'check' });
  }

  warnings(): HealthIssue[] {
    if (!this.hasStarted) return [];
    const problem = this.context.runner?.serializer.error ?? null;
    const unserializable = `${problem} ${UNSERIALIZABLE_REMEDY}`;
    return [
      ...(this.difference === null
        ? []
        : [{ code: 'diverged' as const, detail: `${this.difference} ${this.remedy()}` }]),
      ...repairWarnings(this.context.registry()),
      ...(problem === null ? [] : [{ code: 'state-not-serializable' as const, detail: unserializable }]),
    ];
  }

  /** Neither the end of a hash nor that of an exclusion is an entry in the log. */
  isPending(): boolean {
    const hasReport = this.own.index !== this.reportedIndex && this.own.checksum !== undefined;
    return hasReport || this.hashesInFlight > 0 || this.wait.isPending() || this.context.quarantine.isExcluded;
  }

  /** Returns the time at which this member starts the next check, or infinity if it needs none. */
  dueAtMs(): number {
    const { id, leader, clock, runner, machine, quarantine, settings } = this.context;
    const isAfterRestart = clock.now() < this.frequentUntilMs && !quarantine.isExcluded;
    if ((leader !== id && !isAfterRestart) || this.hashesInFlight > 0) return Number.POSITIVE_INFINITY;
    if (runner === null && settings.stateCheck === undefined) return Number.POSITIVE_INFINITY;
    // A new check would discard the slow report that can still complete a majority.
    if (this.wait.isPending()) return Number.POSITIVE_INFINITY;

    const workMs = Math.min(this.workMs, this.previousWorkMs);
    const defaultMs = defaultCheckIntervalMs(workMs) / (isAfterRestart ? RESTART_SPEEDUP : 1);
    const intervalMs = settings.checkIntervalMs ?? defaultMs;
    const { checkIndex } = machine.registry;

    // The leader alone keeps a fixed interval.
    const isNeeded = machine.commandIndex > checkIndex && (leader === id || intervalMs !== settings.checkIntervalMs);
    const isDue = isNeeded || (isAfterRestart && this.hasMissedCheck);
    return isDue && intervalMs > 0 ? this.idleSince + intervalMs : Number.POSITIVE_INFINITY;
  }

  private isDue(): boolean {
    return this.context.clock.now() >= this.dueAtMs();
  }

  private async hashCustomState(): Promise<StateHash> {
    const { clock, settings } = this.context;
    const startMs = clock.now();
    const checksum = (await settings.stateCheck?.checksum()) ?? null;
    const tookMs = clock.now() - startMs;
    return { checksums: checksum === null ? [] : [checksum], tookMs, workMs: tookMs };
  }

  private async check(index: number, compute: () => Promise<StateHash | null>): Promise<void> {
    const { clock, machine, quarantine, runner } = this.context;
    const { standing } = quarantine;
    this.hashesInFlight++;
    const hash = await compute().finally(() => {
      this.hashesInFlight--;
      this.idleSince = clock.now();
    });

    // A later check of a typed service has abandoned the hash, or has taken it over.
    if (hash === null || (runner !== null && index !== machine.registry.checkIndex)) return;

    const isBusy = runner !== null && machine.commandIndex > index;
    const delayMs = isBusy && hash.tookMs >= MIN_DELAYED_HASH_MS ? REPORT_DELAY_SHARE * hash.tookMs : 0;
    this.idleSince += delayMs;
    this.own = { index, standing, checksum: hash.checksums[0], reportAtMs: this.idleSince };
    quarantine.onChecksums(index, hash.checksums);
    if (hash !== this.latestHash) this.recordCost(index, hash, delayMs);

    // A closing member may be waiting for the report. If this attempt fails, the next tick repeats it.
    this.report().catch(() => undefined);
  }

  private recordCost(index: number, hash: StateHash, delayMs: number): void {
    const { id, settings } = this.context;
    const { tookMs, workMs } = hash;
    this.latestHash = hash;
    this.costMs = tookMs + delayMs;
    this.previousWorkMs = this.workMs;
    this.workMs = workMs;
    if (tookMs >= LOGGED_COST_MS) {
      settings.log('info', 'checked the state', { node: id, index, tookMs: Math.round(tookMs) });
    }
  }

  private async report(): Promise<void> {
    const { id, trySystem } = this.context;
    const { index, checksum, standing } = this.own;
    if (index === this.reportedIndex || checksum === undefined || this.isReporting || this.isReportDelayed()) return;

    this.isReporting = true;
    try {
      if (await trySystem({ type: 'reportWithStanding', id, index, checksum, standing })) this.reportedIndex = index;
    } finally {
      this.isReporting = false;
    }
  }

  /** The delay ends early once the other members have a majority, or have all reported. */
  private isReportDelayed(): boolean {
    const { id, clock, machine, node } = this.context;
    const { checksums, members } = machine.registry;
    if (clock.now() >= this.own.reportAtMs || tally(machine.registry, node).majority.length > 0) return false;
    return members.some((member) => member.id !== id && checksums.every((report) => report.id !== member.id));
  }

  private remedy(): string {
    const { family, settings } = this.context;
    const choice = chooseState(family);
    if (settings.stateCheck !== undefined) return `${settings.stateCheck.cause} If the difference remains, ${choice}.`;
    const remedy = `${EDITED} Run the same, correct code on all members. ${CORRECTION} If the difference remains, ${choice}.`;
    return withResetAdvice(remedy, settings.dir);
  }

  private compare(): void {
    const { id, events, settings } = this.context;
    const registry = this.context.registry();
    const { checkIndex: index, members } = registry;
    const checksums = registry.checksums.filter(({ standing }) => standing !== 'suspect');

    if (!differ(checksums)) {
      const equal = registry.checksums.filter((each) => checksums.some(({ checksum }) => checksum === each.checksum));
      if (equal.length >= members.filter(({ state }) => state === 'active').length) this.difference = null;
      return;
    }

    this.difference = `The members' states differ at log index ${index} (${listReports(checksums)}).`;
    if (index === this.announcedIndex || openRepair(registry) !== null) return;

    this.announcedIndex = index;
    settings.log('error', `${this.difference} ${this.remedy()}`, { node: id });
    events.emit('diverged', () => ({
      index,
      checksums: Object.fromEntries(checksums.map((each) => [each.id, each.checksum])),
    }));
  }
}
