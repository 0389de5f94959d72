/**
 * Raises the cluster's format level (see `format-level.ts`) above the floor of `format-floor.ts`, once every member
 * supports the new one. The leader asks each member for its level. Nothing is stored before the raise, so the members can
 * be rolled back until then.
 *
 * The leader appends `raiseLevel` only if all members announced the level in one round, each from its registered disk,
 * and the membership did not change during that round. No announcement outlasts its round. A member that is down
 * therefore holds the level back, because it may return with an older release.
 *
 * Afterwards, the leader asks every empty disk for its level before it admits it. The raise starts a new membership
 * epoch, which cancels an admission that was decided at the old level.
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import { FORMAT_LEVEL, type FormatRange } from '../../../replicated/format-level.ts';
import { encodeLevelEntry, stamped } from '../../../replicated/log-format.ts';
import { memberIn } from '../../../replicated/registry.ts';
import {
  type LevelReply,
  type MembershipRequest,
  refusal,
  type ServiceReply,
} from '../../../replicated/wire-format.ts';
import { type Answer, askAll, mergePeers } from '../../cluster/peer-queries.ts';
import { deadlineIn, whenAborted, withSignal } from '../../deadline.ts';
import { FROM_SERVICE } from '../../proposal-guard.ts';
import { configuredMembers } from '../../protocol.ts';
import type { FormatLevelStatus } from '../../types.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';

export type LevelContext = Pick<
  Replica,
  'clock' | 'id' | 'leader' | 'machine' | 'node' | 'registry' | 'sender' | 'settings' | 'signal' | 'sync'
>;

/** Members often start together, so an early second round usually succeeds. */
const FIRST_PAUSE_MS = 10;
/** The pause between rounds doubles up to this limit. */
const MAX_PAUSE_MS = 2_000;
const PROPOSAL_TIMEOUT_MS = 2_000;
/** A rolling upgrade is expected to finish in this time. */
const WARN_AFTER_MS = 600_000;

/** A member that holds the level back, and the reason. */
interface Obstacle {
  readonly id: NodeId;
  readonly reason: string;
}

/**
 * Returns a member's announcement. Until it is ready, its start may still fail and be rolled back, so it announces only the
 * floor, which that start waits for. A member that waits for a repair counts as ready, because the repair may need the
 * new level.
 */
export const levelReply = (diskId: string, levels: FormatRange, isReady: boolean): LevelReply => ({
  type: 'level',
  diskId,
  supported: FORMAT_LEVEL,
  announced: isReady ? levels.max : levels.min,
});

export class LevelNegotiation implements Part {
  private readonly context: LevelContext;
  /** The result of the latest round, while this member leads. */
  private obstacles: readonly Obstacle[] = [];
  private firstRoundAt: number | null = null;
  private nextRoundAt = 0;
  private pauseMs = FIRST_PAUSE_MS;
  private lastRefusedDisk = '';

  constructor(context: LevelContext) {
    this.context = context;
  }

  /** Runs a round if one is due. Call it only once the member is ready, or waits for a repair. */
  async tick(): Promise<void> {
    const { clock } = this.context;
    if (!this.isNegotiating) {
      this.obstacles = [];
      this.firstRoundAt = null;
      this.pauseMs = FIRST_PAUSE_MS;
      return;
    }

    if (clock.now() < this.nextRoundAt) return;

    this.firstRoundAt ??= clock.now();
    await this.runRound();
    this.nextRoundAt = clock.now() + this.pauseMs;
    this.pauseMs = Math.min(2 * this.pauseMs, MAX_PAUSE_MS);
  }

  dueAtMs(): number {
    return this.isNegotiating ? this.nextRoundAt : Number.POSITIVE_INFINITY;
  }

  /** Asks all other members for their level, and raises the cluster's level if they allow it. */
  private async runRound(): Promise<void> {
    const { id, node, machine, sender, settings, registry } = this.context;
    const { epoch, members } = registry();
    const answers = await askAll(sender, mergePeers(id, configuredMembers(node), members), { type: 'level' });
    const levels = Array.from(answers, ([from, answer]) => ({ id: from, ...this.levelOf(from, answer) }));
    this.obstacles = levels.filter(({ level }) => level <= machine.formatLevel);

    const level = Math.min(settings.formatLevels.max, ...levels.map((each) => each.level));
    if (level <= machine.formatLevel) return;

    // An older member stops even at a raise that has no effect. So the registry must be up to date, and nothing may be
    // awaited between the last check and the proposal.
    if (!(await this.context.sync()) || registry().epoch !== epoch) return;

    await this.propose(level, epoch);
    if (machine.formatLevel >= level) settings.log('info', 'raised the format level', { node: id, formatLevel: level });
  }

  /** Returns the refusal for an empty disk whose process cannot read the cluster's log, or null. */
  async objectionTo({ id, address, diskId }: MembershipRequest): Promise<ServiceReply | null> {
    const { machine, sender, settings } = this.context;
    const level = machine.formatLevel;
    const answer = (await askAll(sender, [{ id, address }], { type: 'level' })).get(id);
    const supported = answer?.type === 'level' && answer.diskId === diskId ? answer.supported : null;
    if (supported === null) return refusal('unavailable', `the leader cannot reach "${id}" at ${address}`);
    if (supported >= level) return null;

    const problem = `the cluster uses format level ${level}, but "${id}" runs an older release. Upgrade "${id}" to the release of the other members`;
    if (diskId !== this.lastRefusedDisk) settings.log('warn', `refused a node: ${problem}`, { node: this.context.id });
    this.lastRefusedDisk = diskId;
    return refusal('unavailable', problem);
  }

  status(): FormatLevelStatus {
    const { machine, settings } = this.context;
    return {
      active: machine.formatLevel,
      supported: FORMAT_LEVEL,
      max: settings.formatLevels.max,
      waitingFor: this.obstacles.map(({ id, reason }) => ({ id, reason })),
    };
  }

  warnings(): HealthIssue[] {
    const { clock, machine, settings } = this.context;
    const level = machine.formatLevel;
    if (level > settings.formatLevels.max) {
      const detail = `maxFormatLevel is ${settings.formatLevels.max}, but the cluster already uses format level ${level}, so a rollback is no longer possible. Remove the option.`;
      return [{ code: 'format-level-exceeded', detail }];
    }
    if (this.obstacles.length === 0 || clock.now() - (this.firstRoundAt ?? clock.now()) < WARN_AFTER_MS) return [];
    const reasons = this.obstacles.map(({ id, reason }) => `${id} ${reason}`).join('; ');
    const hold = level < settings.formatLevels.min ? '' : `, or set maxFormatLevel to ${level} on all members`;
    const detail = `The cluster is still at format level ${level}, so the features of level ${level + 1} are off: ${reasons}. Upgrade or remove these members${hold}.`;
    return [{ code: 'format-level-pending', detail }];
  }

  private get isNegotiating(): boolean {
    const { id, leader, machine, settings } = this.context;
    return leader === id && machine.formatLevel < settings.formatLevels.max;
  }

  /** Returns the level that a member allows, and the reason why it allows no more. */
  private levelOf(id: NodeId, answer: Answer): { readonly level: number; readonly reason: string } {
    const floor = (reason: string) => ({ level: this.context.settings.formatLevels.min, reason });
    const known = memberIn(this.context.registry(), id);
    if (known?.state === 'invited') return floor('is invited, but has not joined');
    if (answer.type !== 'level') return floor('does not respond');
    if (answer.diskId !== known?.diskId) return floor('has not joined with its present disk');
    const reason =
      answer.announced < answer.supported ? 'is starting, or sets maxFormatLevel' : 'runs an older release';
    return { level: answer.announced, reason };
  }

  /** It bypasses the forwarder, which could hand the entry to a later leader when the announcements are out of date. */
  private async propose(level: number, epoch: number): Promise<void> {
    const { node, clock, signal, registry } = this.context;
    assert(registry().epoch === epoch, 'the members have not changed since they announced the level');
    const entry = stamped(encodeLevelEntry(level, epoch), clock.wallNow?.() ?? Date.now());
    const proposal = node.propose(entry, FROM_SERVICE).catch(() => undefined);
    const deadline = deadlineIn(clock, PROPOSAL_TIMEOUT_MS, signal);
    await withSignal(clock, deadline, (limit) => Promise.race([proposal, whenAborted(limit)]));
  }
}
