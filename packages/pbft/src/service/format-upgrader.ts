/**
 * Collects every member's consent to a newer format version, and then submits the upgrade request.
 *
 * Each member does this until it has executed an upgrade to its own highest version. An upgrade that does not raise the
 * version has no effect. Consents are not kept between attempts, because a member may have been rolled back since.
 *
 * A new cluster's first call waits for one bounded round of attempts, so that it already runs at the newest version.
 */
import type { Clock, Log } from '@dsys/core/driver';
import type { HealthIssue } from '@dsys/core/service';
import { deadlineIn, messageOf, pause, withSignal } from '@dsys/core/service/internal';
import { consentText } from '../authentication/statement.js';
import type { Cluster } from '../cluster.js';
import { UPGRADE_VERSION } from '../codec/limits.js';
import { encodeRequest } from '../codec/messages.js';
import type { PbftNode } from '../driver/pbft-node.js';
import { PublicKey, type SigningKey } from '../keys/index.js';
import { upgradeRequest } from '../reconfiguration/format-upgrade.js';

/** The pause between attempts doubles within these bounds. The last member to restart succeeds at its first attempt. */
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 10_000;
/** Timeout for collecting the consents, and for ordering the request. */
const TIMEOUT_MS = 5_000;
/** Time for which a new cluster's first call waits for a member that does not answer. */
export const FIRST_CALL_MS = 2_000;

export const NO_CONSENT: Uint8Array = /* @__PURE__ */ new Uint8Array(0);

/**
 * The requests for consent between members. Their results need no authentication, because they are signed. A member that
 * does not allow the requested version answers with its consent to the highest one that it allows.
 */
export interface ConsentExchange {
  /** Sets the function that answers the members' requests. Until then, the answer is `NO_CONSENT`. */
  serve(consent: (version: number) => Uint8Array): void;
  /** Requests the consent of the member at this position of the configuration. */
  request(position: number, version: number, signal: AbortSignal): Promise<Uint8Array>;
}

interface Parts {
  readonly node: PbftNode;
  readonly key: SigningKey;
  readonly consents: ConsentExchange;
  readonly clock: Clock;
  readonly log: Log;
  /** The highest version to which this member consents. */
  readonly maxVersion: number;
}

/** A verified consent. Its version is 0 if the member gave none. */
interface Consent {
  readonly version: number;
  readonly signature: Uint8Array;
}

export class FormatUpgrader {
  private readonly parts: Parts;
  private readonly closing = new AbortController();
  /** The reason why the last attempt failed. */
  private problem: string | null = null;
  /** Whether a member has answered the last attempt with its consent to a lower version. */
  private isHeldBack = false;
  private loggedVersion = 0;
  private firstRound: Promise<void> | undefined;
  private isFirstRoundOver = false;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Consents to the upgrade, and pursues it in the background. */
  start(): void {
    this.parts.consents.serve((version) => this.ownConsent(version));
    void this.run();
  }

  /** Returns a promise if a client's call must wait, because it may be the cluster's first. It never rejects. */
  beforeCall(): Promise<void> | undefined {
    if (this.isFirstRoundOver || !this.isFirstCallEarly) return undefined;
    this.firstRound ??= this.runFirstRound();
    return this.firstRound;
  }

  warnings(): HealthIssue[] {
    if (this.problem === null || this.isUpgraded) return [];
    const detail = `Format version ${this.parts.maxVersion} is not active: ${this.problem}`;
    return [{ code: 'format-upgrade-pending', detail }];
  }

  close(): void {
    this.closing.abort();
  }

  private get isUpgraded(): boolean {
    return this.parts.node.formatVersion >= this.parts.maxVersion;
  }

  /** Whether a call would be the cluster's first, and run at a lower version than this member allows. */
  private get isFirstCallEarly(): boolean {
    return !this.isUpgraded && !this.parts.node.hasCommands;
  }

  private ownConsent(requested: number): Uint8Array {
    const { node, key, maxVersion } = this.parts;
    const version = Math.min(requested, maxVersion);
    const cluster = node.configuration();
    const position = cluster.ids.indexOf(node.id);
    if (position === -1 || version < UPGRADE_VERSION) return NO_CONSENT;
    return key.sign(consentText(cluster, version, position));
  }

  private async run(): Promise<void> {
    const { clock } = this.parts;
    const { signal } = this.closing;
    for (
      let pauseMs = MIN_PAUSE_MS;
      !this.isUpgraded && !signal.aborted;
      pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)
    ) {
      await this.attempt(TIMEOUT_MS);
      await pause(clock, pauseMs, signal);
    }
  }

  /** A client's probe precedes its first call, so a quorum is running when the round begins. */
  private async runFirstRound(): Promise<void> {
    const { clock } = this.parts;
    const { signal } = this.closing;
    const endMs = clock.now() + FIRST_CALL_MS;
    while (this.isFirstCallEarly && clock.now() < endMs && !signal.aborted) {
      await this.attempt(endMs - clock.now());
      if (this.isHeldBack || !this.isFirstCallEarly) break;
      await pause(clock, MIN_PAUSE_MS, signal);
    }
    this.isFirstRoundOver = true;
  }

  /** @param timeoutMs - Timeout for collecting the consents. */
  private async attempt(timeoutMs: number): Promise<void> {
    this.problem = await this.upgrade(timeoutMs).catch(messageOf);
  }

  /** Upgrades to the highest version that all members allow. Resolves with the problem, or with null if there is none. */
  private async upgrade(timeoutMs: number): Promise<string | null> {
    const { node, maxVersion } = this.parts;
    const cluster = node.configuration();
    const offered = await this.collect(cluster, maxVersion, timeoutMs);
    this.isHeldBack = offered.some(({ version }) => version > 0 && version < maxVersion);

    const common = Math.min(...offered.map(({ version }) => version));
    if (common > node.formatVersion) {
      const consents = common === maxVersion ? offered : await this.collect(cluster, common, timeoutMs);
      const isComplete = consents.every(({ version }) => version === common);
      const problem = isComplete ? await this.submit(cluster, common, consents) : null;
      if (problem !== null) return problem;
    }

    const missing = cluster.ids.filter((_, position) => offered[position]!.version < maxVersion);
    if (missing.length === 0) return null;
    return `it lacks the consent of ${missing.join(', ')}. Run this release on every member, without the maxFormatVersion option, and replace any that is lost.`;
  }

  /** Resolves with the problem, or with null after the upgrade. */
  private async submit(cluster: Cluster, version: number, consents: readonly Consent[]): Promise<string | null> {
    const { node, log } = this.parts;
    const signatures = consents.map(({ signature }) => signature);
    const request = upgradeRequest(version, cluster.epoch, signatures);
    const { outcome } = await this.within(TIMEOUT_MS, (signal) => node.request(encodeRequest(request), { signal }));
    if (outcome === 'too-large') {
      return `it needs requestBytes of at least ${request.operation.length}. Restore a backup into a cluster with that limit.`;
    }
    if (outcome !== 'applied') {
      return 'all members consent, but the cluster does not order requests. Check their health.';
    }

    if (version > this.loggedVersion) {
      log('info', 'the format version has changed', { node: node.id, formatVersion: version });
      this.loggedVersion = version;
    }
    return null;
  }

  private collect(cluster: Cluster, version: number, timeoutMs: number): Promise<Consent[]> {
    return this.within(timeoutMs, (signal) =>
      Promise.all(cluster.ids.map((_, position) => this.consentOf(cluster, position, version, signal))),
    );
  }

  private async consentOf(
    cluster: Cluster,
    position: number,
    requested: number,
    signal: AbortSignal,
  ): Promise<Consent> {
    const { node, consents } = this.parts;
    const { id, publicKey } = cluster.replicas[position]!;
    if (id === node.id) return { version: requested, signature: this.ownConsent(requested) };

    const signature = await consents.request(position, requested, signal).catch(() => NO_CONSENT);
    const key = PublicKey.from(publicKey);
    for (let version = requested; version >= UPGRADE_VERSION; version--) {
      if (key.verify(consentText(cluster, version, position), signature)) return { version, signature };
    }
    return { version: 0, signature: NO_CONSENT };
  }

  private within<T>(timeoutMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock } = this.parts;
    return withSignal(clock, deadlineIn(clock, timeoutMs, this.closing.signal), work);
  }
}
