/**
 * An operator's requests to compare the members' states, and to start or cancel a repair; see `replicated/repairs.ts`. They
 * read only the registry, so they also work on a member that is excluded.
 */
import { resolveOptions, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { NotApplied, OutcomeUnknown } from '../../replicated/errors.ts';
import type { Registry, Standing } from '../../replicated/registry.ts';
import { openRepair } from '../../replicated/repairs.ts';
import { type Deadline, interrupted, interruptionOf, pause } from '../deadline.ts';
import type { Replica } from '../member/replica.ts';
import { checkCallOptions, deadlineOf } from '../options.ts';
import { configuredMembers } from '../protocol.ts';
import type { RepairOptions, RepairStatus, ServiceCallOptions } from '../types.ts';
import { CANCEL, repairWarnings } from './remedies.ts';

export type RepairRequestContext = Pick<
  Replica,
  'clock' | 'hasStateChecks' | 'node' | 'registry' | 'settings' | 'signal' | 'syncUntil' | 'system'
>;

/** The result of a state check. */
export interface Comparison {
  readonly index: number;
  /** A member that did not report has only its ID. */
  readonly states: readonly { readonly id: NodeId; readonly checksum?: string; readonly standing?: Standing }[];
}

/** The key under which a service has its {@link RepairRequests}, for the admin API. */
export const REPAIR_REQUESTS: unique symbol = /* @__PURE__ */ Symbol.for('@dsys/core repair requests');

const POLL_MS = 20;
const OPTION_NAMES = { from: true, timeoutMs: true, signal: true } as const;

const rejected = (message: string): NotApplied => new NotApplied('rejected', message);

export class RepairRequests {
  private readonly context: RepairRequestContext;
  private readonly reportTimeoutMs: () => number;

  /** @param reportTimeoutMs - Returns the time within which a running member reports a check. */
  constructor(context: RepairRequestContext, reportTimeoutMs: () => number) {
    this.context = context;
    this.reportTimeoutMs = reportTimeoutMs;
  }

  status(): RepairStatus | null {
    const repair = openRepair(this.context.registry());
    return repair && { from: repair.from, waitingFor: repair.waitingFor.toSorted() };
  }

  /** Resolves with the cluster's latest repair, also if it is complete. */
  async latest(options: ServiceCallOptions): Promise<Pick<Registry, 'repair'>> {
    await this.prepare(this.deadlineOf(options));
    return { repair: this.context.registry().repair };
  }

  async compare(options: ServiceCallOptions): Promise<Comparison> {
    const deadline = this.deadlineOf(options);
    await this.prepare(deadline);
    const ids = configuredMembers(this.context.node).map(({ id }) => id);
    return this.check(ids.sort(), deadline);
  }

  /** Starts a repair, and resolves once all members have the chosen state. */
  async repair(given: RepairOptions): Promise<void> {
    const { from, ...options } = resolveOptions('repair', given, OPTION_NAMES);
    if (typeof from !== 'string') throw wrongType('from', 'the ID of the member with the correct state', from);

    const deadline = this.deadlineOf(options);
    const index = await this.start(from, options);
    for (;;) {
      const registry = this.context.registry();
      if (registry.repair?.index !== index) {
        throw new OutcomeUnknown('aborted', `The repair from ${from} was cancelled. Compare the states again`);
      }
      const [pending] = repairWarnings(registry);
      if (pending === undefined) return;
      const reason = this.interruption(deadline);
      if (reason !== null) throw new OutcomeUnknown(reason, `${pending.detail} Until then, the repair continues`);
      await pause(this.context.clock, POLL_MS, deadline.signal);
    }
  }

  /**
   * Puts the choice in the log, unless it is already there. Resolves with the repair's index.
   *
   * @param shownIndex - The comparison that the operator has seen. The donor declines if its state was replaced since.
   */
  async start(from: NodeId, options: ServiceCallOptions, shownIndex?: number): Promise<number> {
    const { context } = this;
    const deadline = this.deadlineOf(options);
    await this.prepare(deadline);

    const voters = context.node.status().members!.voters.map(({ id }) => id);
    if (!voters.includes(from)) {
      throw rejected(`from must be a voter (${voters.sort().join(', ')}), but it is ${JSON.stringify(from)}.`);
    }

    let repair = openRepair(context.registry());
    if (repair === null) {
      const { index, states } = await this.check([from], deadline);
      if (states[0]!.checksum === undefined) {
        throw rejected(`${from} does not report its state. Start it and check its health, or choose another member.`);
      }
      await context.system({ type: 'startRepair', from, checkIndex: Math.min(index, shownIndex ?? index) }, deadline);
      repair = context.registry().repair;
      if (repair === null || repair.index < index) {
        throw rejected(`${from} has no registered disk, or its state was replaced. Compare the states again.`);
      }
    }

    if (repair.from !== from) throw rejected(`A repair from ${repair.from} is in progress. Wait for it, or ${CANCEL}.`);
    return repair.index;
  }

  async cancel(options: ServiceCallOptions): Promise<void> {
    const deadline = this.deadlineOf(options);
    await this.prepare(deadline);
    const repair = openRepair(this.context.registry());
    if (repair !== null) await this.context.system({ type: 'cancelRepair', repairIndex: repair.index }, deadline);
  }

  /** Brings the registry up to date, and throws unless the service supports repairs. */
  private async prepare(deadline: Deadline): Promise<void> {
    const { context } = this;
    if (!context.hasStateChecks) throw rejected('A repair requires the commands option.');
    do {
      await this.wait(deadline);
    } while (!(await context.syncUntil(deadline)));
  }

  /** Waits for these members' reports of a new check. If later checks replace it, the most complete one counts. */
  private async check(ids: readonly NodeId[], deadline: Deadline): Promise<Comparison> {
    const { context } = this;
    const countIn = ({ checksums }: Registry): number => checksums.filter(({ id }) => ids.includes(id)).length;
    await context.system({ type: 'check' }, deadline);

    const endMs = context.clock.now() + this.reportTimeoutMs();
    let best = context.registry();
    while (countIn(best) < ids.length && context.clock.now() < endMs) {
      await pause(context.clock, POLL_MS, deadline.signal);
      if (countIn(context.registry()) > countIn(best)) best = context.registry();

      // With a large state, the wait for a silent member can exceed the timeout. The operator still needs the other reports.
      const reason = this.interruption(deadline);
      if (reason === 'timeout' && countIn(best) > 0) break;
      if (reason !== null) throw interrupted(reason);
    }

    const states = ids.map((id) => best.checksums.find((report) => report.id === id) ?? { id });
    return { index: best.checkIndex, states };
  }

  private async wait(deadline: Deadline): Promise<void> {
    await pause(this.context.clock, POLL_MS, deadline.signal);
    const reason = this.interruption(deadline);
    if (reason !== null) throw interrupted(reason);
  }

  private interruption(deadline: Deadline): 'closed' | ReturnType<typeof interruptionOf> {
    return this.context.signal.aborted ? 'closed' : interruptionOf(this.context.clock, deadline);
  }

  private deadlineOf(options: ServiceCallOptions): Deadline {
    return deadlineOf(this.context.clock, this.context.settings.timeoutMs, checkCallOptions(options));
  }
}
