/**
 * Takes an excluded member through the stages of `quarantine.ts`. A check finds the donors, unless the operator has chosen
 * one. A donor sends its state, and a second check confirms the result. Every step may fail, and is repeated with a backoff.
 */
import type { NodeId } from '@dsys/transport';
import { TimeSlicer } from '../../driver/time/yield.ts';
import { messageOf } from '../../replicated/errors.ts';
import type { Checksum } from '../../replicated/registry.ts';
import { type ChosenRepair, isDonorReady, openRepair, repairAwaiting } from '../../replicated/repairs.ts';
import { deadlineIn, pause, withSignal } from '../deadline.ts';
import type { Part } from '../member/part.ts';
import type { Replica } from '../member/replica.ts';
import { durableSnapshot, type SnapshotContext } from '../snapshots/snapshots.ts';
import type { StateCheck } from './checks/state-check.ts';
import { differ, tally } from './majority.ts';
import type { TransferredState } from './replaceable-machine.ts';

export type RepairContext = SnapshotContext &
  Pick<
    Replica,
    | 'leader'
    | 'node'
    | 'quarantine'
    | 'registry'
    | 'replaceable'
    | 'signal'
    | 'silenceMs'
    | 'sync'
    | 'transfer'
    | 'trySystem'
  >;

type Checks = Pick<StateCheck, 'hasMissedCheck' | 'reportTimeoutMs'>;

const POLL_MS = 50;
/** A new check clears the reports, so all members first get this time to announce the difference. */
const ANNOUNCEMENT_MS = 500;
/** Maximum timeout of a step after failures, in report timeouts. The backoff ends with the member's readmission. */
const MAX_BACKOFF_FACTOR = 4;

export class Repair implements Part {
  readonly intervalMs = 250;
  private readonly context: RepairContext;
  private readonly checks: Checks;
  /** Failed steps since the last readmission or choice. They lengthen the timeouts, and select the next donor. */
  private failures = 0;
  private lastError = '';
  /** The operator's repair at the start of the present attempt. A change ends the attempt. */
  private chosen: ChosenRepair | null = null;
  private nextHandoverAtMs = 0;

  constructor(context: RepairContext, checks: Checks) {
    this.context = context;
    this.checks = checks;
  }

  /** Makes one attempt at the next step. It rejects only if the member must stop. */
  async tick(): Promise<void> {
    const { id, quarantine, registry, transfer } = this.context;
    transfer.expire();
    if (this.hasChoiceChanged()) this.failures = 0;
    this.chosen = openRepair(registry());
    await this.attempt(() => quarantine.storeMarkers());

    if (this.chosen?.from === id) {
      await this.attempt(() => this.acceptChoice());
    } else if (quarantine.isExcluded && quarantine.stage !== 'undecided') {
      await this.transferLeadership();
    }

    if (this.needsVerdict()) await this.attempt(() => this.confirm());
    if (quarantine.isStateUnsaved && quarantine.maySnapshot) await this.attempt(() => this.saveState());
    if (quarantine.stage === 'confirmed' && !quarantine.lacksChosenState) await this.attempt(() => this.readmit());
    if (repairAwaiting(registry(), id) !== null) await this.attempt(() => this.confirmChoice());
    if (quarantine.mayReplace) await this.replace();
  }

  isPending(): boolean {
    const { quarantine, registry, transfer } = this.context;
    const isRepairing = quarantine.isExcluded || openRepair(registry()) !== null;
    return isRepairing || !quarantine.areMarkersStored || transfer.isSending;
  }

  /** Takes the role of the donor, unless this is no longer the state that the operator has seen. */
  private async acceptChoice(): Promise<void> {
    const { id, quarantine, settings, sync, trySystem } = this.context;
    if (!quarantine.lacksChosenState || !(await sync()) || this.hasChoiceChanged()) return;
    const { index, checkIndex } = this.chosen!;
    if (quarantine.provenance.dependentAt < checkIndex) return quarantine.onAgreed(index);
    settings.log('error', "cancelling the repair, because this member has received a peer's state since", { node: id });
    await trySystem({ type: 'cancelRepair', repairIndex: index });
  }

  /** Tells the cluster that the chosen state is on this member's disk. */
  private async confirmChoice(): Promise<void> {
    const { id, node, quarantine, registry, settings, trySystem } = this.context;
    const repair = repairAwaiting(registry(), id)!;
    if (quarantine.isExcluded || quarantine.lacksChosenState) return;

    // With its marker, a donor would restart as disputed, and nothing would accept it again.
    await quarantine.storeMarkers();
    // Only the chosen state can be in a snapshot that is later than the start of the repair.
    if (node.logView!().durable.snapshotIndex < repair.index) await this.snapshot();
    if (await trySystem({ type: 'confirmRepair', id, repairIndex: repair.index })) {
      settings.log('info', 'stored the chosen state', { node: id, donor: repair.from });
    }
  }

  private needsVerdict(): boolean {
    const { quarantine, registry } = this.context;
    if (quarantine.isIn('diverged', 'halted', 'overruled')) return false;
    if (quarantine.lacksChosenState) return isDonorReady(registry().repair!);
    if (quarantine.stage === 'replaced') return true;
    if (quarantine.stage === 'undecided') return !quarantine.isChecked || this.checks.hasMissedCheck;
    return quarantine.isIn('disputed', 'unverified') && !quarantine.hasVerdict;
  }

  private async replace(): Promise<void> {
    const { clock, quarantine, replaceable, signal } = this.context;
    const state = await this.attempt(() => this.prepareTransfer());
    const slicer = new TimeSlicer(clock, undefined);
    const isWanted = (): boolean => quarantine.mayReplace && !this.hasChoiceChanged() && !signal.aborted;
    if (state !== null) await replaceable.replace(state, isWanted, () => (slicer.isDue ? slicer.turn() : undefined));
    replaceable.stopRecording();
  }

  /** This member may be the only one with the whole log, so it leads until a member that serves has caught up. */
  private async transferLeadership(): Promise<void> {
    const { id, leader, clock, node, quarantine, registry, signal, silenceMs } = this.context;
    // Disputed members report, so they could otherwise pass the leadership around without a pause.
    if (leader !== id || (quarantine.stage === 'disputed' && clock.now() < this.nextHandoverAtMs)) return;

    const { reports, majority } = tally(registry(), node);
    const candidates = (majority.length > 0 ? majority : reports).map((report) => report.id);
    if (this.chosen !== null) candidates.push(this.chosen.from);

    const { followers, appliedIndex = 0 } = node.status();
    const successor = followers.find(
      (each) => candidates.includes(each.id) && each.matchIndex >= appliedIndex && each.silentMs < silenceMs / 2,
    );
    if (successor === undefined) return;

    this.nextHandoverAtMs = clock.now() + MAX_BACKOFF_FACTOR * silenceMs;
    await withSignal(clock, deadlineIn(clock, silenceMs, signal), (limit) =>
      node.transferLeadership(successor.id, { signal: limit }).catch(() => undefined),
    );

    // A leader refuses proposals during a transfer, so it must not try again at once.
    if (this.context.leader === id) await pause(clock, silenceMs, signal);
  }

  /** Fetches a donor's state, and keeps this member's own on disk. */
  private async prepareTransfer(): Promise<TransferredState> {
    const { id, clock, replaceable, settings, signal, sync } = this.context;
    await pause(clock, ANNOUNCEMENT_MS, signal);
    replaceable.startRecording();

    const donors = this.chosen === null ? await this.findDonors() : [{ id: this.chosen.from }];
    const donor = donors[this.failures % donors.length]!.id;
    settings.log('info', 'copying the state of another member', { node: id, donor });

    const state = await this.fetch(donor);
    await this.transferLeadership();

    // A leader acts on its registry, which the replacement sets back for a moment.
    if (!(await this.until(() => replaceable.index >= state.index && this.context.leader !== id))) {
      throw new Error(`this member still leads, or has not caught up with ${donor}`);
    }
    if (!(await sync()) || this.hasChoiceChanged()) throw new Error('this member is not up to date');

    await replaceable.keep(state);
    return state;
  }

  /** Gives up if the operator starts or cancels a repair, most likely because this donor is lost. */
  private async fetch(donor: NodeId): Promise<TransferredState> {
    const ended = new AbortController();
    void this.until(() => ended.signal.aborted, Number.POSITIVE_INFINITY).then(() => ended.abort());
    return this.context.transfer.fetch(donor, ended.signal).finally(() => ended.abort());
  }

  /**
   * Returns the majority of a new check. If members are down and there is none, the remaining voters must be unanimous.
   * Dependent members do not count, because a restart may have corrected this member's state since it was outvoted.
   */
  private async findDonors(): Promise<readonly Checksum[]> {
    const { id, node, registry } = this.context;
    await this.requestCheck();
    let donors: readonly Checksum[] = [];
    let isUnanimous = true;
    const hasMajority = await this.until(() => {
      const { reports, majority, isIndependent } = tally(registry(), node);
      const own = registry().checksums.find((report) => report.id === id);
      isUnanimous &&= !differ(reports);
      if (reports.length > 0) donors = majority.length > 0 ? majority : reports;
      return isIndependent || majority.some(({ checksum }) => checksum === own?.checksum);
    });
    if (hasMajority) return donors;
    if (!isUnanimous) throw new Error("the other members' states differ from each other");
    if (donors.length === 0) throw new Error('no other voter is serving');
    if (donors.some(({ standing }) => standing === 'copy')) throw new Error("another member's state is itself a copy");
    return donors;
  }

  private async confirm(): Promise<void> {
    await this.requestCheck();
    if (!(await this.until(() => !this.needsVerdict()))) {
      throw new Error('too few members have reported the same state');
    }
  }

  private async readmit(): Promise<void> {
    const { quarantine } = this.context;
    await quarantine.storeMarkers();
    await this.snapshot();
    await quarantine.readmit();
    this.failures = 0;
    this.lastError = '';
  }

  /** Keeps the state for the operator's choice. After a restart, a nondeterministic command would replay with other results. */
  private async saveState(): Promise<void> {
    await this.snapshot();
    this.context.quarantine.isStateUnsaved = false;
  }

  private async snapshot(): Promise<void> {
    const { clock, signal } = this.context;
    await durableSnapshot(this.context, deadlineIn(clock, Number.POSITIVE_INFINITY, signal));
  }

  private hasChoiceChanged(): boolean {
    return openRepair(this.context.registry())?.index !== this.chosen?.index;
  }

  private async requestCheck(): Promise<void> {
    if (!(await this.context.trySystem({ type: 'check' }))) throw new Error('a state check could not be committed');
  }

  /** Resolves with null, after a backoff, if the step fails. */
  private async attempt<T>(step: () => Promise<T>): Promise<T | null> {
    const { id, settings, signal } = this.context;
    try {
      return await step();
    } catch (thrown) {
      if (signal.aborted || this.hasChoiceChanged()) return null;
      const error = messageOf(thrown);
      if (error !== this.lastError) settings.log('warn', 'the repair is delayed', { node: id, error });
      this.lastError = error;
      await this.until(() => false, this.timeoutMs() / 2);
      this.failures++;
      return null;
    }
  }

  /** Resolves with false if the condition does not hold in time, or if the operator starts or cancels a repair. */
  private async until(condition: () => boolean, timeoutMs = this.timeoutMs()): Promise<boolean> {
    const { clock, signal } = this.context;
    const endMs = clock.now() + timeoutMs;
    while (!condition()) {
      if (signal.aborted || clock.now() >= endMs || this.hasChoiceChanged()) return false;
      await pause(clock, POLL_MS, signal);
    }
    return true;
  }

  private timeoutMs(): number {
    return this.checks.reportTimeoutMs * Math.min(1 + this.failures, MAX_BACKOFF_FACTOR);
  }
}
