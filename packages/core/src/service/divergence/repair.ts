/**
 * Takes an excluded member through the stages of `quarantine.ts`. A check finds the donors, one of them sends its state,
 * and a second check confirms the result. Every step may fail, and is repeated with a backoff.
 */
import type { NodeId } from '@dsys/transport';
import { TimeSlicer } from '../../driver/yield.js';
import { messageOf } from '../../replicated/errors.js';
import type { Checksum } from '../../replicated/registry.js';
import { deadlineIn, pause, withSignal } from '../deadline.js';
import type { LogAccess } from '../member/log-access.js';
import { durableSnapshot, type SnapshotContext } from '../member/snapshots.js';
import type { StateCheck } from '../member/state-check.js';
import type { ServiceNode } from '../protocol.js';
import { tally } from './majority.js';
import type { Quarantine } from './quarantine.js';
import type { ReplaceableMachine, StateCopy } from './replaceable-machine.js';
import type { StateTransfer } from './state-transfer.js';

/** The parts of a member that its repair uses. */
export interface RepairContext extends SnapshotContext, Pick<LogAccess, 'registry' | 'trySystem'> {
  readonly leader: NodeId | null;
  readonly node: ServiceNode;
  readonly signal: AbortSignal;
  /** Time without a response after which a member counts as down, in milliseconds. */
  readonly silenceMs: number;
  readonly quarantine: Quarantine;
  readonly replaceable: ReplaceableMachine;
  readonly transfer: Pick<StateTransfer, 'expire' | 'fetch'>;
}

const POLL_MS = 50;
/** A new check clears the reports, so all members first get this time to announce the difference. */
const ANNOUNCEMENT_MS = 500;
/** The other members may need this many times as long for a check as this one. */
const CHECK_COST_FACTOR = 10;
const MAX_BACKOFF_FACTOR = 4;

export class Repair {
  private readonly context: RepairContext;
  private readonly checks: Pick<StateCheck, 'costMs'>;
  private failures = 0;
  private lastError = '';

  constructor(context: RepairContext, checks: Pick<StateCheck, 'costMs'>) {
    this.context = context;
    this.checks = checks;
  }

  /** Makes one attempt at the next step. It rejects only if the member must stop. */
  async tick(): Promise<void> {
    const { clock, quarantine, replaceable, signal, transfer } = this.context;
    transfer.expire();
    await this.attempt(() => quarantine.storeMarker());
    if (!quarantine.isExcluded) return;
    await this.transferLeadership();
    if (quarantine.stage === 'replaced') await this.attempt(() => this.confirm());
    if (quarantine.stage === 'confirmed') await this.attempt(() => this.readmit());
    if (quarantine.stage !== 'diverged') return;
    const copy = await this.attempt(() => this.prepareCopy());
    if (copy === null || signal.aborted) return;
    const slicer = new TimeSlicer(clock, undefined);
    await replaceable.replace(copy, () => (slicer.isDue ? slicer.turn() : undefined));
  }

  /** This member may be the only one with the whole log, so it leads until a member that serves has caught up. */
  private async transferLeadership(): Promise<void> {
    const { id, leader, clock, node, registry, signal, silenceMs } = this.context;
    if (leader !== id) return;
    const { reports, majority } = tally(registry().checksums, node);
    const candidates = (majority.length > 0 ? majority : reports).map((report) => report.id);
    const { followers, appliedIndex = 0 } = node.status();
    const successor = followers.find(
      (each) => candidates.includes(each.id) && each.matchIndex >= appliedIndex && each.silentMs < silenceMs / 2,
    );
    if (successor === undefined) return;
    await withSignal(clock, deadlineIn(clock, silenceMs, signal), (limit) =>
      node.transferLeadership(successor.id, { signal: limit }).catch(() => undefined),
    );
    // A leader refuses proposals during a transfer, so it must not try again at once.
    if (this.context.leader === id) await pause(clock, silenceMs, signal);
  }

  /** Fetches a donor's state, and keeps this member's own on disk. */
  private async prepareCopy(): Promise<StateCopy> {
    const { id, clock, replaceable, settings, signal, transfer } = this.context;
    await pause(clock, ANNOUNCEMENT_MS, signal);
    replaceable.startRecording();
    const donors = await this.findDonors();
    const donor = donors[this.failures % donors.length]!.id;
    settings.log('info', 'copying the state of another member', { node: id, donor });
    const copy = await transfer.fetch(donor);
    await this.transferLeadership();
    // A leader acts on its registry, which the replacement sets back for a moment.
    if (!(await this.until(() => replaceable.index >= copy.index && this.context.leader !== id)))
      throw new Error(`this member still leads, or has not caught up with ${donor}`);
    await replaceable.keep();
    return copy;
  }

  /** Returns the majority of a new check. If members are down and there is none, the remaining voters must be unanimous. */
  private async findDonors(): Promise<readonly Checksum[]> {
    const { node, registry } = this.context;
    await this.requestCheck();
    let donors: readonly Checksum[] = [];
    let isUnanimous = true;
    const hasMajority = await this.until(() => {
      const { reports, majority } = tally(registry().checksums, node);
      isUnanimous &&= reports.every(({ checksum }) => checksum === reports[0]!.checksum);
      if (reports.length > 0) donors = majority.length > 0 ? majority : reports;
      return majority.length > 0;
    });
    if (hasMajority || (isUnanimous && donors.length > 0)) return donors;
    throw new Error(isUnanimous ? 'no other voter is serving' : "the other members' states differ from each other");
  }

  private async confirm(): Promise<void> {
    await this.requestCheck();
    if (!(await this.until(() => this.context.quarantine.stage !== 'replaced')))
      throw new Error('no majority has confirmed the copied state');
  }

  private async readmit(): Promise<void> {
    const { clock, quarantine, signal } = this.context;
    await durableSnapshot(this.context, deadlineIn(clock, Number.POSITIVE_INFINITY, signal));
    await quarantine.readmit();
  }

  private async requestCheck(): Promise<void> {
    if (!(await this.context.trySystem({ type: 'check' }))) throw new Error('a state check could not be committed');
  }

  /** Resolves with null, after a backoff, if the step fails. */
  private async attempt<T>(step: () => Promise<T>): Promise<T | null> {
    const { id, clock, settings, signal } = this.context;
    try {
      return await step();
    } catch (thrown) {
      if (signal.aborted) return null;
      const error = messageOf(thrown);
      if (error !== this.lastError) settings.log('warn', 'the repair is delayed', { node: id, error });
      this.lastError = error;
      await pause(clock, this.timeoutMs() / 2, signal);
      this.failures++;
      return null;
    }
  }

  /** Resolves with false if the condition does not hold in time. */
  private async until(condition: () => boolean): Promise<boolean> {
    const { clock, signal } = this.context;
    const endMs = clock.now() + this.timeoutMs();
    while (!condition()) {
      if (signal.aborted || clock.now() >= endMs) return false;
      await pause(clock, POLL_MS, signal);
    }
    return true;
  }

  private timeoutMs(): number {
    const firstMs = this.context.silenceMs + CHECK_COST_FACTOR * this.checks.costMs;
    return firstMs * Math.min(1 + this.failures, MAX_BACKOFF_FACTOR);
  }
}
