/**
 * Collects every member's consent to a newer format version, and then submits the upgrade request.
 *
 * Each member does this until it has executed an upgrade to its own highest version. An upgrade that does not raise the
 * version has no effect. Consents are not kept between attempts, because a member may have been rolled back since.
 */
import type { Clock, Log } from '@dsys/core/driver';
import type { HealthIssue } from '@dsys/core/service';
import { deadlineIn, messageOf, pause, withSignal } from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';
import { consentText } from '../authentication/statement.ts';
import type { Cluster } from '../cluster.ts';
import { UPGRADE_VERSION } from '../codec/limits.ts';
import { encodeRequest } from '../codec/messages.ts';
import type { PbftNode } from '../driver/pbft-node.ts';
import { PublicKey, type SigningKey } from '../keys/index.ts';
import { upgradeRequest } from '../reconfiguration/format-upgrade.ts';

/** The pause between attempts doubles within these bounds. The last member to restart succeeds at its first attempt. */
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 10_000;
/** Timeout for collecting the consents, and for ordering the request. */
const TIMEOUT_MS = 5_000;

export const UPGRADE_PENDING = 'format-upgrade-pending';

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
  /** Aborted to end the pause after the current attempt. */
  private wakeUp = new AbortController();
  /** The highest version that each member allowed in its last answer, or 0 if it gave none. */
  private readonly offers = new Map<NodeId, number>();
  /** The reason why the last attempt failed although it had the consents. */
  private submitProblem: string | null = null;
  private hasAttempted = false;
  private loggedVersion = 0;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Consents to the upgrade, and pursues it in the background. */
  start(): void {
    this.parts.consents.serve((version) => this.ownConsent(version));
    void this.run();
  }

  /** Shortens the pause before the next attempt to its minimum. */
  retrySoon(): void {
    this.wakeUp.abort();
  }

  /** Describes what keeps the cluster below this version, and the remedy. Returns null if nothing is known to. */
  obstacleTo(version: number): string | null {
    if (this.submitProblem !== null) return this.submitProblem;

    const { node } = this.parts;
    const missing = node.configuration().ids.filter((id) => id !== node.id && (this.offers.get(id) ?? 0) < version);
    if (missing.length === 0) return null;
    return `it lacks the consent of ${missing.join(', ')}. Run this release on every member, without the maxFormatVersion option, and replace any that is lost`;
  }

  warnings(): HealthIssue[] {
    const { maxVersion } = this.parts;
    const obstacle = this.hasAttempted && !this.isUpgraded ? this.obstacleTo(maxVersion) : null;
    if (obstacle === null) return [];
    return [{ code: UPGRADE_PENDING, detail: `Format version ${maxVersion} is not active: ${obstacle}.` }];
  }

  close(): void {
    this.closing.abort();
    this.wakeUp.abort();
  }

  private get isUpgraded(): boolean {
    return this.parts.node.formatVersion >= this.parts.maxVersion;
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
      this.wakeUp = new AbortController();
      this.submitProblem = await this.upgrade().catch(messageOf);
      this.hasAttempted = true;
      await pause(clock, MIN_PAUSE_MS, signal);
      await pause(clock, pauseMs - MIN_PAUSE_MS, this.wakeUp.signal);
    }
  }

  /** Upgrades to the highest version that all members allow. Resolves with the problem of its request, or with null. */
  private async upgrade(): Promise<string | null> {
    const { node, maxVersion } = this.parts;
    const cluster = node.configuration();
    const offered = await this.collect(cluster, maxVersion, (id, version) => this.offers.set(id, version));
    const common = Math.min(...offered.map(({ version }) => version));
    if (common <= node.formatVersion) return null;

    const consents = common === maxVersion ? offered : await this.collect(cluster, common);
    const isComplete = consents.every(({ version }) => version === common);
    return isComplete ? await this.submit(cluster, common, consents) : null;
  }

  /** Resolves with the problem, or with null after the upgrade. */
  private async submit(cluster: Cluster, version: number, consents: readonly Consent[]): Promise<string | null> {
    const { node, log } = this.parts;
    const signatures = consents.map(({ signature }) => signature);
    const request = upgradeRequest(version, cluster.epoch, signatures);
    const { outcome } = await this.withTimeout((signal) => node.request(encodeRequest(request), { signal }));
    if (outcome === 'too-large') {
      return `it needs requestBytes of at least ${request.operation.length}. Create a cluster with that limit, and restore a backup into it if you have data`;
    }
    if (outcome !== 'applied') {
      return 'all members consent, but the cluster does not order requests. Check their health';
    }

    if (version > this.loggedVersion) {
      log('info', 'the format version has changed', { node: node.id, formatVersion: version });
      this.loggedVersion = version;
    }
    return null;
  }

  /** @param onAnswer - Called as each answer arrives, because a silent member delays the result. */
  private collect(
    cluster: Cluster,
    version: number,
    onAnswer?: (id: NodeId, version: number) => void,
  ): Promise<Consent[]> {
    return this.withTimeout((signal) =>
      Promise.all(
        cluster.ids.map(async (id, position) => {
          const consent = await this.consentOf(cluster, position, version, signal);
          onAnswer?.(id, consent.version);
          return consent;
        }),
      ),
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

  private withTimeout<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock } = this.parts;
    return withSignal(clock, deadlineIn(clock, TIMEOUT_MS, this.closing.signal), work);
  }
}
