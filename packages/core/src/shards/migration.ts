/**
 * Migrates all shards or none, by two-phase commit with presumed abort. Shard 0 is the coordinator. The leader of each
 * shard reads the summaries of the others, and writes only to its own log.
 *
 * 1. Once all shards are ready, shard 0 starts an attempt with a new round ID, and each other shard starts one with that ID.
 * 2. During its attempt, a shard grants no locks. Once it has none, it refuses writes, and its members make their dry runs.
 *    If they agree, the shard has voted; see `replicated/releases/attempts.ts`.
 * 3. Shard 0 commits its attempt if all shards have voted in its round, and may abort it at any time before.
 * 4. The others commit once shard 0 has the new state version, and abort once it has left the round without it.
 *
 * Shard 0's log decides a round once, because the first decision ends the attempt. The decision is never lost, because
 * state versions never fall and round IDs never repeat. A vote ends only in step 4, so shard 0 cannot commit a later round
 * before every shard has learned of an abort. Every step is safe to repeat, also for a deposed leader.
 */

import type { HealthIssue } from '../driver/telemetry/health.ts';
import type { Registry } from '../replicated/registry.ts';
import type { Attempt } from '../replicated/releases/attempt-format.ts';
import { migrationStatus } from '../replicated/releases/attempts.ts';
import type { Summary } from '../replicated/shards/summary.ts';
import { deadlineIn, pause } from '../service/deadline.ts';
import type { AttemptLog } from '../service/releases/attempt-log.ts';
import { type Links, readSummary, shardNumbers } from './links.ts';
import { resolveLock } from './recovery.ts';

const COORDINATOR = 0;
const IDLE_POLL_MS = 250;
const ATTEMPT_POLL_MS = 50;
const REQUEST_TIMEOUT_MS = 3_000;
/** The coordinator aborts if a shard is unreachable or outside the round for this long. */
const ABSENCE_MS = 3_000;
/** Time for writes between an abort and the next round. It doubles with each abort, and starts over for the next migration. */
const RETRY_MS = 1_000;
/** Maximum pause between two rounds. */
const MAX_RETRY_MS = 8_000;

const ACTIVATION_REMEDY =
  'With manual activation, check the warnings of every shard, and then call activate() on a member of this shard, not on a client. A later release without a migration needs that call on every shard';

/** A pause is for backups, which should all have one state version. */
const isReadyFor = (version: number, summary: Summary | null): boolean =>
  summary?.attempts?.readyVersion === version && summary.isOpen && summary.status.state !== 'paused';

/** A closed shard is no evidence, because one that has lost its disks starts with the newest state version. */
const hasReached = (version: number, summary: Summary | null): boolean =>
  summary?.isOpen === true && summary.status.stateVersion >= version;

export class ShardMigration {
  private readonly links: Links;
  private readonly shard: number;
  private readonly log: AttemptLog;
  /** The coordinator's latest round, and when it last saw all shards in it. */
  private lastFullRound: { readonly round: string | null; readonly atMs: number } | null = null;
  private retry = { stateVersion: 0, atMs: 0, delayMs: RETRY_MS };
  /** The round of each shard's vote, for the warning. Each read updates it, so a shard that is down delays no other. */
  private readonly votedRounds = new Map<number, string | null>();
  private isDraining = false;

  constructor(links: Links, shard: number, log: AttemptLog) {
    this.links = links;
    this.shard = shard;
    this.log = log;
  }

  /** Runs until the links close. */
  async run(isLeader: () => boolean): Promise<void> {
    const { clock, signal } = this.links;
    while (!signal.aborted) {
      await this.step(isLeader());
      const isUrgent = isLeader() && this.log.registry().migrations.attempt !== null;
      await pause(clock, isUrgent ? ATTEMPT_POLL_MS : IDLE_POLL_MS, signal);
    }
  }

  async step(isLeader: boolean): Promise<void> {
    const registry = this.log.registry();
    const { attempt } = registry.migrations;
    if (attempt === null) {
      if (isLeader) await this.begin(registry);
      return;
    }

    if (isLeader && attempt.vote === null) void this.drain();
    if (attempt.round === null) return;

    if (this.shard === COORDINATOR) {
      await this.decide(attempt, isLeader);
    } else if (isLeader) {
      await this.followDecision(attempt);
    }
  }

  warnings({ migration }: Summary): HealthIssue[] {
    const { attempt } = this.log.registry().migrations;

    const waiting = (version: number, reason: string): HealthIssue[] => [
      { code: 'migration-waiting', detail: `The migration to state version ${version} is waiting. ${reason}.` },
    ];

    if (attempt !== null) {
      return waiting(attempt.target.stateVersion, `This shard holds writes back until ${this.obstacleOf(attempt)}`);
    }

    const { version, isAgreed } = migration;
    if (version === 0) return [];
    if (!isAgreed) return waiting(version, 'Deploy it to every shard, and check status().release on each');
    return waiting(
      version,
      `It needs its activation, and all shards must be reachable and not paused. ${ACTIVATION_REMEDY}`,
    );
  }

  private obstacleOf({ round, vote }: Attempt): string {
    if (vote === null) return 'the release of its locks, and the dry runs of its members';
    if (this.shard !== COORDINATOR) {
      return `the decision of shard ${COORDINATOR}, which must be reachable and have a majority`;
    }
    const undecided = shardNumbers(this.links.shardCount).filter(
      (shard) => shard !== this.shard && round !== null && this.votedRounds.get(shard) !== round,
    );
    return undecided.length === 0 ? 'the votes of all shards' : `the vote of shard ${undecided.join(', ')}`;
  }

  private async begin(registry: Registry): Promise<void> {
    const { links, log } = this;
    const { epoch, clusterId } = registry;
    const own = migrationStatus(registry);
    if (own === undefined || own.readyVersion === 0 || links.clock.now() < this.retry.atMs) return;

    const all = await this.readAll();
    if (!isReadyFor(own.readyVersion, all[this.shard]!)) return;

    // A shard can be ahead if it migrated below format level 5, or after a restore. The others can then only follow.
    if (all.some((other) => hasReached(own.readyVersion, other))) {
      if (own.isPermitted) await log.start(epoch, null);
      return;
    }

    const statuses = all.map((other) => other?.attempts);
    const failed = statuses.findIndex((other) => typeof other?.failure === 'string');
    if (failed >= 0 && own.isRequested) {
      const rejection = `shard ${failed} cannot migrate: ${statuses[failed]!.failure}. Correct that, and call activate() on shard ${failed}`;
      return log.append({ type: 'rejectActivation', rejection, epoch });
    }

    if (!all.every((other) => isReadyFor(own.readyVersion, other))) return;

    if (this.shard !== COORDINATOR) {
      const { round } = statuses[COORDINATOR]!;
      if (round !== null) await log.start(epoch, round);
    } else if (statuses.every((other) => other!.isPermitted) || statuses.some((other) => other!.isRequested)) {
      await log.start(epoch, `${clusterId}:${epoch}`);
    }
  }

  /** Followers only observe, for their warning. */
  private async decide({ number, round, target, vote }: Attempt, isLeader: boolean): Promise<void> {
    const { clock, shardCount } = this.links;
    if (this.lastFullRound?.round !== round) this.lastFullRound = { round, atMs: clock.now() };
    const all = await this.readAll();
    const absent = all.filter((other) => other?.attempts?.round !== round);
    const hasVoted = (shard: number): boolean => all[shard]?.attempts?.round === round && all[shard].attempts.hasVoted;
    if (absent.length === 0) this.lastFullRound = { round, atMs: clock.now() };
    if (!isLeader) return;
    if (vote !== null && shardNumbers(shardCount).every(hasVoted)) {
      return this.log.append({ type: 'commitAttempt', attempt: number, checksum: vote });
    }

    const hasVotedNo = absent.some((other) => other !== null && !isReadyFor(target.stateVersion, other));
    if (!hasVotedNo && clock.now() - this.lastFullRound.atMs < ABSENCE_MS) return;

    await this.log.append({ type: 'abortAttempt', attempt: number });
    const { stateVersion } = target;
    const delayMs = stateVersion === this.retry.stateVersion ? this.retry.delayMs : RETRY_MS;
    this.retry = { stateVersion, atMs: clock.now() + delayMs, delayMs: Math.min(2 * delayMs, MAX_RETRY_MS) };
  }

  private async followDecision({ number, round, target, vote }: Attempt): Promise<void> {
    const coordinator = await this.read(COORDINATOR);
    if (!coordinator?.isOpen || coordinator.attempts?.round === round) return;
    if (!hasReached(target.stateVersion, coordinator)) {
      await this.log.append({ type: 'abortAttempt', attempt: number });
    }
    // Without a vote, `attempt` is older than the decision, and the next step commits.
    else if (vote !== null) {
      await this.log.append({ type: 'commitAttempt', attempt: number, checksum: vote });
    }
  }

  /** Finishes the transactions that hold locks. It aborts the undecided ones, which their callers then repeat. */
  private async drain(): Promise<void> {
    if (this.isDraining) return;
    this.isDraining = true;
    const { links, shard } = this;
    const { locks = [] } = (await this.read(shard)) ?? {};
    const deadline = deadlineIn(links.clock, REQUEST_TIMEOUT_MS);
    await Promise.allSettled(locks.map((lock) => resolveLock(links, { ...lock, shard }, true, deadline)));
    this.isDraining = false;
  }

  private readAll(): Promise<(Summary | null)[]> {
    return Promise.all(shardNumbers(this.links.shardCount).map((shard) => this.read(shard)));
  }

  /** The read is linearizable. It returns null if the shard is unreachable. */
  private read(shard: number): Promise<Summary | null> {
    const record = (summary: Summary | null): Summary | null => {
      this.votedRounds.set(shard, summary?.attempts?.hasVoted ? summary.attempts.round : null);
      return summary;
    };
    const deadline = deadlineIn(this.links.clock, REQUEST_TIMEOUT_MS);
    return readSummary(this.links, shard, deadline).then(record, () => record(null));
  }
}
