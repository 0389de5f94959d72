/**
 * Raises a cluster to the lowest format level at which this release serves (see `format-level.ts`). Every log begins at
 * level 1, and an old directory or backup can be at any level.
 *
 * Guarantee: a member finishes its start only at that level or above, and so accepts no call below it.
 *
 * Unlike the levels of `level-negotiation.ts`, this one needs only a majority, because the cluster would otherwise be
 * unavailable while one member is down. Only a member that answers, and announces a lower level, holds it back.
 *
 * A new cluster skips the floor if its founders have agreed on a higher level (see `founders-level.ts`).
 *
 * `docs/decisions/0084-format-levels.md` has the reasons.
 */
import type { NodeId } from '@dsys/transport';
import { memberIn } from '../../../replicated/registry.ts';
import type { LevelReply } from '../../../replicated/wire-format.ts';
import { FULL_VALUES_LEVEL } from '../../../values/value-format.ts';
import { type Answer, askAll, mergePeers } from '../../cluster/peer-queries.ts';
import type { WaitLog } from '../../cluster/wait-log.ts';
import { deadlineIn, pause, withSignal } from '../../deadline.ts';
import { configuredMembers } from '../../protocol.ts';
import type { Replica } from '../replica.ts';

export type FloorContext = Pick<
  Replica,
  | 'clock'
  | 'clusterId'
  | 'id'
  | 'leader'
  | 'node'
  | 'registry'
  | 'sender'
  | 'settings'
  | 'signal'
  | 'silenceMs'
  | 'trySystem'
>;

/** A member that holds the level back. */
type Holder = LevelReply & { readonly id: NodeId };

/** Pause between the attempts of a member that has to wait for an operator. */
const HELD_RETRY_MS = 500;

export class FormatFloor {
  private readonly context: FloorContext;
  private readonly waits: Pick<WaitLog, 'waitingFor'>;
  private readonly floor: number;
  private readonly foundersLevel: number;
  /** The end of the grace period, which begins with the first attempt. */
  private graceEndMs: number | null = null;
  private nextHandoverAtMs = 0;
  private hasReportedHolders = false;

  constructor(context: FloorContext, waits: Pick<WaitLog, 'waitingFor'>, foundersLevel: number) {
    this.context = context;
    this.waits = waits;
    this.floor = context.settings.formatLevels.min;
    this.foundersLevel = foundersLevel;
  }

  /** Whether the start waits for other members to allow the level. */
  get isHeldBack(): boolean {
    return this.hasReportedHolders && !this.isReached;
  }

  private get isReached(): boolean {
    return this.context.registry().formatLevel >= this.floor;
  }

  /**
   * Makes one attempt to raise the level, and returns whether the cluster has reached it. Call it only once the member
   * has caught up, and the cluster has a state, because the entries that create one set the level too.
   */
  async reach(): Promise<boolean> {
    if (this.isReached) return true;

    // Normally the leader raises the level. A follower steps in later, because a leader of the previous release may have a
    // lower floor, above which it waits for all members.
    const { id, leader, clock, signal, silenceMs } = this.context;
    this.graceEndMs ??= clock.now() + silenceMs;
    const isInGrace = clock.now() < this.graceEndMs;
    if (isInGrace && (leader !== id || this.hasUnpublishedMembers())) return false;

    const answers = await this.askLevels();
    if (this.isReached) return true;

    const holders = holdersIn(answers, this.floor);
    if (holders.length === 0) return this.raise(this.targetLevel(answers));
    if (isInGrace) return false;

    this.report(holders);
    await this.transferLeadership(holders);
    await pause(clock, HELD_RETRY_MS, signal);
    return false;
  }

  /** The raise fixes a new cluster's first release at the versions that its members have published until then. */
  private hasUnpublishedMembers(): boolean {
    const { node, clusterId } = this.context;
    const registry = this.context.registry();
    const isRestored = registry.clusterId !== clusterId;
    return !isRestored && configuredMembers(node).some(({ id }) => memberIn(registry, id) === undefined);
  }

  private askLevels(): Promise<Map<NodeId, Answer>> {
    const { id, node, sender } = this.context;
    return askAll(sender, mergePeers(id, configuredMembers(node)), { type: 'level' });
  }

  /**
   * The founders' level applies only to a log whose level has never been raised. Since the founders stated their limits,
   * one of them may have restarted with an older release, or this member with a lower limit.
   */
  private targetLevel(answers: ReadonlyMap<NodeId, Answer>): number {
    const { registry, settings } = this.context;
    // The entry that creates a state with registered types sets the level that those need.
    if (registry().formatLevel > FULL_VALUES_LEVEL) return this.floor;

    const supported = [...answers.values()].flatMap((answer) => (answer.type === 'level' ? [answer.supported] : []));
    return Math.max(this.floor, Math.min(this.foundersLevel, settings.formatLevels.max, ...supported));
  }

  private async raise(level: number): Promise<boolean> {
    const { id, registry, settings, trySystem } = this.context;
    await trySystem({ type: 'raiseLevel', level, epoch: registry().epoch });
    const { formatLevel } = registry();
    if (this.isReached) settings.log('info', 'raised the format level', { node: id, formatLevel });
    return this.isReached;
  }

  private report(holders: readonly Holder[]): void {
    const ids = holders.map(({ id }) => id).join(', ');
    this.hasReportedHolders = true;
    this.waits.waitingFor(
      `format level ${this.floor}, below which this release serves no calls`,
      holders.map((holder) => `${holder.id} ${reasonOf(holder, this.floor)}`).join('; '),
      `Restart ${ids} on release 0.13.0 or later, without the maxFormatLevel option`,
    );
  }

  /** The holders still serve, and need a leader that runs migrations and expires leases. One that is starting does not. */
  private async transferLeadership(holders: readonly Holder[]): Promise<void> {
    const { id, leader, clock, node, signal, silenceMs } = this.context;
    if (leader !== id || clock.now() < this.nextHandoverAtMs) return;

    const voters = node.status().members?.voters ?? [];
    const successor = holders.find((holder) => voters.some((voter) => voter.id === holder.id));
    if (successor === undefined) return;

    await withSignal(clock, deadlineIn(clock, silenceMs, signal), (limit) =>
      node.transferLeadership(successor.id, { signal: limit }).catch(() => undefined),
    );
    // A leader refuses proposals during a transfer, so it must not try again at once.
    this.nextHandoverAtMs = clock.now() + silenceMs;
  }
}

const holdersIn = (answers: ReadonlyMap<NodeId, Answer>, floor: number): Holder[] =>
  [...answers].flatMap(([id, answer]) =>
    answer.type === 'level' && answer.announced < floor ? [{ ...answer, id }] : [],
  );

/** Until a member has started, it announces only its own floor, which can be lower in the previous release. */
function reasonOf({ announced, supported }: LevelReply, floor: number): string {
  if (supported < floor) return `runs a release that supports only level ${supported}`;
  return `is starting, or sets maxFormatLevel to ${announced}`;
}
