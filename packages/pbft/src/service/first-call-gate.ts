/**
 * Keeps a new cluster from running a call by older rules. Its log starts at format version 3, and
 * the upgrade needs the consent of every member.
 *
 * Guarantee: a member submits no client's request until the cluster has `MIN_SERVICE_VERSION`. A peer's lower consent
 * does not end the wait, because that peer may be Byzantine.
 *
 * A cluster that has served a call never waits, because it must keep serving with f members away. A quorum has prepared
 * that call, so f + 1 honest members find it in their log or their snapshot, also after a restart.
 *
 * A client signs no call before its probe is answered, so a refused probe proves that the call was not applied. A signed
 * call is only deferred, because another member may submit it.
 */
import type { Clock, Log } from '@dsys/core/driver';
import type { HealthIssue } from '@dsys/core/service';
import { newClusterReason } from '../clients/wire-format.ts';
import type { Rejection } from '../driver/client-server.ts';
import type { PbftNode } from '../driver/pbft-node.ts';
import { type FormatUpgrader, UPGRADE_PENDING } from './format-upgrader.ts';

/** Time for which probes are deferred before they are refused, because the members may be starting together. */
export const GRACE_MS = 2_000;

interface Parts {
  readonly node: Pick<PbftNode, 'id' | 'formatVersion' | 'hasCalls'>;
  readonly upgrader: Pick<FormatUpgrader, 'obstacleTo' | 'retrySoon'>;
  readonly clock: Clock;
  readonly log: Log;
  /** The version that the first call needs. */
  readonly requiredVersion: number;
}

export class FirstCallGate {
  private readonly parts: Parts;
  private hasOpened = false;
  private hasLogged = false;
  private lastRequestAt = -Infinity;
  private graceEndsAt = -Infinity;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Returns the answer to a client's request that must not be submitted yet, or null if it may be. */
  rejectionOf(isProbe: boolean): Rejection | null {
    if (this.isOpen()) return null;

    const { node, upgrader, clock, log, requiredVersion } = this.parts;
    upgrader.retrySoon();

    // The initial members can start hours apart, so the grace period starts with a client's first request.
    const now = clock.now();
    if (now - this.lastRequestAt > GRACE_MS) this.graceEndsAt = now + GRACE_MS;
    this.lastRequestAt = now;

    const obstacle = upgrader.obstacleTo(requiredVersion);
    const detail = this.describe(obstacle);
    const isRefused = isProbe && obstacle !== null && now >= this.graceEndsAt;
    if (isRefused && !this.hasLogged) {
      log('warn', 'the new cluster refuses calls', { node: node.id, code: UPGRADE_PENDING, detail });
      this.hasLogged = true;
    }
    return { type: isRefused ? 'refused' : 'later', reason: newClusterReason(detail) };
  }

  /** Returns the reason why this member is not ready, if it is waiting. */
  reasons(): HealthIssue[] {
    if (this.isOpen()) return [];
    const { upgrader, requiredVersion } = this.parts;
    const detail = this.describe(upgrader.obstacleTo(requiredVersion));
    return [{ code: UPGRADE_PENDING, detail: `${detail}.` }];
  }

  /** The result is kept, because a checkpoint removes a query from the log, and its snapshot has no trace of it. */
  private isOpen(): boolean {
    const { node, requiredVersion } = this.parts;
    this.hasOpened ||= node.formatVersion >= requiredVersion || node.hasCalls;
    return this.hasOpened;
  }

  private describe(obstacle: string | null): string {
    const cause = obstacle ?? 'the upgrade is being ordered';
    return `The first call needs format version ${this.parts.requiredVersion}, but ${cause}`;
  }
}
