import { isDecodeError, isUint8Array, type OptionNames, resolveOptions } from '@dsys/codec';
import type { Applied, CoreOf, Protocol, Unknown } from '@dsys/core';
import {
  type Busy,
  type CallOptions,
  type Clock,
  callOptions,
  type DriverEvents,
  LOG_NODE_OPTION_NAMES,
  type LogNodeOptions,
  ProtocolNode,
  startLogDriver,
} from '@dsys/core/driver';
import { type EquivocationProof, type Statement, statementsOf } from '../authentication/evidence.ts';
import { type SignedPayload, signaturesOfRequests } from '../authentication/signing.ts';
import { bytesOf } from '../bundles/bundle.ts';
import { isValidToken } from '../clients/auth-token.ts';
import { PROBE_TIMESTAMP } from '../clients/probe.ts';
import { type Cluster, checkCluster, largestMessageBytes, type PbftCluster } from '../cluster.ts';
import { decodeRequests } from '../codec/bundles.ts';
import { encodeRequest } from '../codec/messages.ts';
import type { PbftCore } from '../core.ts';
import { approveChange, checkApprovals, outcomeIn, requestFor } from '../keys/approvals.ts';
import { checkHistory } from '../keys/history.ts';
import { SigningKey } from '../keys/index.ts';
import { isReconfiguration, type Request } from '../message.ts';
import { PBFT_OPTION_NAMES, PBFT_SUGGESTIONS, type PbftOptions, withDefaults } from '../options.ts';
import { bodyOf } from '../ordering/batches.ts';
import { pbft } from '../protocol.ts';
import type { Approval, ConfigurationChange, ReconfigureResult, Transition } from '../reconfiguration/types.ts';
import type { ServiceRules } from '../reply-cache/table.ts';
import { withClients } from '../reply-cache/with-clients.ts';
import type { Slot } from '../state.ts';
import type { PbftAnswer, PbftEvent, PbftTypes } from '../types.ts';
import { isSlowVerification } from '../view-change/timeouts.ts';
import { Admission, workOf } from './admission.ts';
import { type BackupParts, type BackupResult, backUp } from './backup.ts';
import { ClientKeys, type Clients } from './client-keys.ts';
import { EpochAuthenticator } from './epoch-authenticator.ts';
import { logEvent } from './event-log.ts';
import { healthOf, type PbftHealth, type PbftStatus, statusOf } from './health.ts';
import { PeerContact } from './peer-contact.ts';
import { checkJoin, checkKeys } from './replica-keys.ts';
import { checkSizes } from './sizes.ts';
import { Verifiers } from './verifiers.ts';

/** Options of {@link PbftNode.bootstrap}, {@link PbftNode.join} and {@link PbftNode.restart}. */
export interface PbftNodeOptions extends PbftOptions, Omit<LogNodeOptions<PbftTypes>, 'commandBytes'> {
  /** The initial cluster configuration. It must be the same on all replicas and clients. */
  readonly cluster: PbftCluster;
  /**
   * The result of `history()` on another replica. `join` requires it. `restart` needs it only if the replica's key was
   * rotated while it was down, and it no longer has the old key.
   *
   * @defaultValue the history in the storage
   */
  readonly history?: readonly Transition[];
  /** This replica's private key, in any form that `SigningKey.from` accepts. */
  readonly key: SigningKey | Uint8Array | string;
  /**
   * The private key that a pending rotation will give this replica. The replica switches to it without a restart.
   *
   * @defaultValue none
   */
  readonly nextKey?: SigningKey | Uint8Array | string;
  /** The authorized clients. They must be the same on all replicas. */
  readonly clients: Clients;
  /**
   * Number of worker threads that verify signatures, 0 to 64. With 0, the main thread verifies them. It also takes
   * over if a worker crashes, or if Node's permission model forbids workers.
   *
   * @defaultValue the number of processors minus one, within 1 to 4; 0 in runtimes without `node:worker_threads`
   */
  readonly threads?: number;
  /**
   * The clock that schedules verification. With `threads: 0`, it lets a node run entirely on virtual time.
   *
   * @defaultValue the system clock
   * @internal
   */
  readonly verifierClock?: Clock;
  /**
   * The rules of a service's reply cache.
   *
   * @defaultValue none
   * @internal
   */
  readonly serviceRules?: ServiceRules;
}

const { commandBytes: _, ...DRIVER_OPTION_NAMES } = LOG_NODE_OPTION_NAMES;

const OPTION_NAMES: OptionNames<PbftNodeOptions> = {
  ...DRIVER_OPTION_NAMES,
  ...PBFT_OPTION_NAMES,
  cluster: true,
  history: true,
  key: true,
  nextKey: true,
  clients: true,
  threads: true,
  verifierClock: true,
  serviceRules: true,
};

const SUGGESTIONS: Readonly<Record<string, string>> = {
  ...PBFT_SUGGESTIONS,
  f: 'cluster.f',
  replicas: 'cluster.replicas',
  members: 'cluster.replicas',
  commandBytes: 'cluster.requestBytes',
  privateKey: 'key',
  workers: 'threads',
};

/** The events of {@link PbftNode.on}, by name. They include the driver's events. */
export interface PbftNodeEvents extends Omit<DriverEvents<PbftTypes>, 'event'> {
  /** The replica has entered a new view. */
  readonly view: Extract<PbftEvent, { type: 'view' }>;
  /** The replica has entered a new epoch. If a replica's ID has changed, update the transport's peers. */
  readonly reconfigured: Extract<PbftEvent, { type: 'reconfigured' }>;
  /** The replica has started a view change. */
  readonly viewChange: Extract<PbftEvent, { type: 'viewChange' }>;
  /** The primary has missed a deadline. The view changes once f + 1 replicas suspect it. */
  readonly suspicion: Extract<PbftEvent, { type: 'suspicion' }>;
  /** Requests of a client have ended as `unknown`, because at most f replicas vouched for them. */
  readonly requestsExpired: Extract<PbftEvent, { type: 'requestsExpired' }>;
  /** f + 1 replicas have signed another snapshot than this one, so the state machines are not deterministic. */
  readonly stateDiverged: Extract<PbftEvent, { type: 'stateDiverged' }>;
  /**
   * This replica does not vote, because its log has lost records (`damaged`) or its disk or key was replaced (`replaced`).
   */
  readonly votingDisabled: { readonly type: 'votingDisabled'; readonly reason: 'damaged' | 'replaced' };
  /**
   * Another replica has signed two conflicting votes. Any third party can check the proof with `verifyEquivocation`.
   */
  readonly equivocation: { readonly type: 'equivocation'; readonly proof: EquivocationProof };
}

/**
 * One replica's result for a request. The replica may be Byzantine, so a client must compare the results of f + 1
 * replicas. After `unknown`, resend the same request.
 */
export type RequestResult =
  | Applied
  | Unknown
  | Busy
  | PbftAnswer
  /** The client is unknown, or the request's signature is invalid. */
  | { readonly outcome: 'not-signed' };

interface Parts extends BackupParts {
  readonly clients: ClientKeys;
  readonly admission: Admission;
  readonly contact: PeerContact;
  readonly formatVersion: () => number;
  readonly hasCommands: () => boolean;
}

/**
 * A running PBFT replica. Once started, it owns its transport and storage and closes them when it stops.
 *
 * Use `bootstrap` on empty storage and `restart` on existing storage. The choice is explicit because a replica that
 * silently started over after losing its disk could contradict votes that it has signed.
 *
 * @example
 * ```ts
 * import { withBufferedSnapshots } from '@dsys/core';
 * import { PbftClient } from '@dsys/pbft/clients';
 * import { PbftNode, serveClients } from '@dsys/pbft/driver';
 * import { SigningKey } from '@dsys/pbft/keys';
 * import { memoryNetwork } from '@dsys/transport';
 * import { openMemory } from '@dsys/wal';
 *
 * const newKey = () => SigningKey.from(crypto.getRandomValues(new Uint8Array(32)));
 * const members = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, key: newKey() }));
 * const replicas = members.map(({ id, key }) => ({ id, publicKey: `${key.publicKey}` }));
 * const cluster = { name: 'counter', replicas };
 * const clientKey = newKey();
 * const clientName = `${clientKey.publicKey}`;
 * const [replicaNetwork, clientNetwork] = [memoryNetwork(), memoryNetwork()];
 *
 * const nodes = await Promise.all(members.map(async ({ id, key }) => {
 *   let count = 0;
 *   const node = await PbftNode.bootstrap({
 *     cluster, id, key, clients: [clientName],
 *     transport: replicaNetwork.join(id),
 *     storage: openMemory(),
 *     stateMachine: withBufferedSnapshots({
 *       apply: (entries) => entries.map(() => new TextEncoder().encode(`${++count}`)),
 *       snapshot: () => new TextEncoder().encode(`${count}`),
 *       restore: (bytes) => void (count = Number(new TextDecoder().decode(bytes))),
 *     }),
 *   });
 *   serveClients(node, clientNetwork.join(id));
 *   return node;
 * }));
 *
 * const transport = clientNetwork.join(clientName);
 * const client = PbftClient.open({ cluster, key: clientKey, transport });
 * console.log((await client.propose(Uint8Array.of(1))).outcome); // → applied
 * await Promise.all([client, ...nodes].map((each) => each.close()));
 * ```
 */
export class PbftNode extends ProtocolNode<PbftTypes, PbftNodeEvents> {
  private readonly parts: Parts;

  /**
   * Starts one of the initial replicas on empty storage. After a disk is lost, use {@link PbftNode.join} with a new key,
   * or pass a higher `incarnation` to run without voting.
   *
   * If the call rejects with one of the errors below, nothing was written, and the caller must close the transport and
   * storage.
   *
   * @throws `AlreadyInitialized` if the storage is not empty.
   * @throws `BadKey` or `WrongKey` if a key is invalid or belongs to another replica.
   * @throws A `RangeError` or `TypeError` that names an invalid option.
   */
  static bootstrap(options: PbftNodeOptions): Promise<PbftNode> {
    return PbftNode.start(options, 'bootstrap');
  }

  /**
   * Starts a replica on empty storage, after a reconfiguration has made its key a member. It fetches the state from the
   * other replicas. Join only once per key: a replica that has lost its disk could contradict its earlier votes.
   * A second join is detected only if the key has signed a transition in `history`.
   *
   * @throws `InvalidHistory` if the history is not signed by the cluster.
   * @throws The errors of {@link PbftNode.bootstrap}.
   */
  static join(options: PbftNodeOptions & Required<Pick<PbftNodeOptions, 'history'>>): Promise<PbftNode> {
    return PbftNode.start(options, 'join');
  }

  /**
   * Starts a replica from its existing storage. Keys and options are validated as in {@link PbftNode.bootstrap}.
   *
   * @throws `NotInitialized` if the storage is empty.
   * @throws `WrongDisk` if the storage belongs to another replica or cluster.
   * @throws `OtherCluster` if the storage was initialized with different members, keys or limits.
   */
  static restart(options: PbftNodeOptions): Promise<PbftNode> {
    return PbftNode.start(options, 'restart');
  }

  private static async start(given: PbftNodeOptions, how: 'bootstrap' | 'join' | 'restart'): Promise<PbftNode> {
    resolveOptions(`PbftNode.${how}`, given, OPTION_NAMES, { suggestions: SUGGESTIONS });
    const { id, transport, storage, stateMachine, threads, log, clock, nextKey } = given;
    const cluster = checkCluster(given.cluster);
    const options = withDefaults(given);
    const keys = [given.key, ...(nextKey === undefined ? [] : [nextKey])].map((key) =>
      key instanceof SigningKey ? key : SigningKey.from(key),
    );
    const { history } = checkHistory(cluster, given.history ?? []);
    checkSizes(cluster, transport, storage);

    const clients = new ClientKeys(given.clients);
    let onVerified: ((delayMs: number) => void) | null = null;
    const verifiers = new Verifiers({
      clock: given.verifierClock,
      onVerified: (delayMs) => onVerified?.(Math.floor(delayMs)),
      ...(threads !== undefined && { threads }),
      onDeath: (error) => log?.('warn', 'a signature verification thread crashed', { error: String(error) }),
    });

    try {
      let core: PbftCore;
      let contact: PeerContact | undefined;
      const state = () => core.state;
      const now = () => (clock ?? verifiers.clock).now();
      const guard = new EpochAuthenticator({
        id,
        keys,
        clients,
        verifiers,
        state,
        onFrame: (from) => contact?.onFrame(from),
      });
      const plain = pbft(given.cluster, { history, publicKeys: keys.map(({ publicKey }) => `${publicKey}`) });

      // Only the log knows the current configuration, so the keys are checked after recovery, before anything is written.
      const recover: Protocol<PbftTypes>['recover'] = (...args) => {
        const recovered = plain.recover(...args);
        core = recovered.core as PbftCore;
        checkKeys(cluster, core.state);
        if (how === 'join') checkJoin(cluster, core.state);
        guard.current();
        return recovered;
      };

      let onVersion: ((version: number) => void) | undefined;
      const cached = withClients(stateMachine, given.serviceRules, (version) => onVersion?.(version));
      const driver = await startLogDriver<PbftTypes>(
        // The core enforces `requestBytes`. A signed request of that size is larger than the driver's default limit.
        { ...given, stateMachine: cached, commandBytes: largestMessageBytes(cluster) },
        { how, protocol: { ...plain, recover }, options, isInitialized, className: 'PbftNode', guard },
      );
      onVerified = (delayMs) => {
        if (isSlowVerification(core.state, delayMs) && driver.status().state === 'running') {
          driver.tell({ type: 'slowVerification', delayMs });
        }
      };
      if (given.serviceRules !== undefined) {
        onVersion = (version) => {
          if (driver.status().state === 'running') driver.tell({ type: 'serviceVersion', version });
        };
        onVersion(cached.formatVersion());
      }
      void driver.ended.then(() => verifiers.close());
      if (log !== undefined) driver.on('event', (event) => logEvent(log, core.state, event));

      contact = new PeerContact(state, now);
      const admission = new Admission({
        viewChangeTimeoutMs: options.viewChangeTimeoutMs,
        now,
        view: () => core.state.view,
      });
      const { formatVersion, hasCommands } = cached;
      return new PbftNode({
        driver,
        guard,
        clients,
        admission,
        contact,
        clock,
        formatVersion,
        hasCommands,
        snapshots: storage.snapshots,
      });
    } catch (error) {
      verifiers.close();
      throw error;
    }
  }

  private constructor(parts: Parts) {
    if (typeof parts?.driver?.propose !== 'function') {
      throw new TypeError(
        'Use PbftNode.bootstrap(), .join() or .restart(), not new. For a complete service, use replicate() from @dsys/pbft/service.',
      );
    }

    super({
      driver: parts.driver,
      className: 'PbftNode',
      events: [
        'view',
        'viewChange',
        'reconfigured',
        'suspicion',
        'requestsExpired',
        'stateDiverged',
        'liar',
        'abstains',
      ],
      renamedEvents: {
        liar: { name: 'equivocation', fields: ({ accusation }) => ({ proof: accusation }) },
        abstains: { name: 'votingDisabled' },
      },
    });
    this.addDirectoryRemedy(() => LOST_DIRECTORY_REMEDY);
    this.parts = parts;
  }

  /** The current view. During a view change, the view that the replica is waiting for. */
  get view(): number {
    return this.core.state.view;
  }

  /**
   * The format version of a service's reply cache.
   *
   * @internal
   */
  get formatVersion(): number {
    return this.parts.formatVersion();
  }

  /**
   * The slot of the stable checkpoint whose snapshot is on this node's disk, or 0. A restart restores it first.
   *
   * @internal
   */
  get snapshotSlot(): number {
    return this.core.state.baseSnapshot?.stable.sequence ?? 0;
  }

  /**
   * Whether a client's call is in the reply cache or in the log. After a restart, the last slots of the log run only when
   * the peers have committed them again.
   *
   * @internal
   */
  get hasCalls(): boolean {
    return this.parts.hasCommands() || [...this.core.state.slots.values()].some(hasPreparedCall);
  }

  /**
   * Submits a signed request, and resolves with this replica's result once it has executed the request. Most programs
   * use `PbftClient` and {@link serveClients} instead, which adds admission control.
   *
   * @param request - The output of `encodeRequest`, or a bundle from a `PbftClient`.
   */
  async request(request: Uint8Array, options: CallOptions = {}): Promise<RequestResult> {
    callOptions('PbftNode.request', options);
    // The caller may reuse its buffer while the signatures are verified.
    const bytes = isUint8Array(request) ? new Uint8Array(request) : request;
    let requests: readonly Request[];
    try {
      requests = decodeRequests(this.configuration(), bytes);
    } catch (error) {
      if (isDecodeError(error)) return { outcome: 'malformed' };
      throw error;
    }

    const { cluster, signatureCache } = this.parts.guard.current();
    const operationBytes = bytesOf(requests);
    if (operationBytes > cluster.requestBytes) return { outcome: 'too-large', operationBytes };

    let signatures: readonly SignedPayload[];
    try {
      signatures = signaturesOfRequests(cluster, requests);
    } catch (error) {
      if (isDecodeError(error)) return { outcome: 'not-signed' };
      throw error;
    }

    if (!(await signatureCache.areValid(signatures))) return { outcome: 'not-signed' };

    // If the epoch has changed meanwhile, the key may have been revoked.
    return cluster === this.configuration() ? this.driver.propose(bytes, options) : { outcome: 'unknown' };
  }

  /**
   * Calls `request` once admission control allows it. The caller must authenticate the client, and limit its calls.
   *
   * @internal
   */
  requestInTurn(bytes: Uint8Array, requests: readonly Request[], signal: AbortSignal): Promise<RequestResult> {
    const { admission } = this.parts;
    return new Promise((resolve, reject) => {
      const start = () =>
        this.request(bytes).then(
          (result) => {
            admission.finish(call, result.outcome === 'applied');
            resolve(result);
          },
          (error: unknown) => {
            admission.finish(call, false);
            reject(error);
          },
        );

      const call = { client: requests[0]!.client, work: workOf(requests), start };
      signal.addEventListener('abort', () => {
        admission.cancel(call);
        resolve({ outcome: 'unknown' });
      });
      admission.submit(call);
    });
  }

  /** Returns the configuration of the current epoch. */
  configuration(): Cluster {
    return this.core.state.cluster;
  }

  /** Returns the transitions that lead from the initial configuration to the current one, as plain JSON. */
  history(): readonly Transition[] {
    return this.core.state.transitions;
  }

  /**
   * Signs this replica's approval of a change, as `approveChange` does. Never expose this method to other parties.
   *
   * @throws RangeError if the change is invalid, or this replica is not a member.
   */
  approve(change: ConfigurationChange): Approval {
    const { cluster, key } = this.parts.guard.current();
    return approveChange(cluster, change, key);
  }

  /**
   * Orders a configuration change, and resolves once this replica has entered the new epoch. The change is
   * `rejected` at once if `health()` reports `no-quorum`.
   *
   * @param approvals - The approvals of a quorum of the current members.
   * @example
   * ```ts
   * import type { PbftNode } from '@dsys/pbft/driver';
   *
   * declare const nodes: PbftNode[];
   * const approvals = nodes.map((node) => node.approve({ removeClients: ['alice'] }));
   * console.log(await nodes[0]!.reconfigure(approvals));
   * ```
   */
  async reconfigure(approvals: readonly Approval[], options: CallOptions = {}): Promise<ReconfigureResult> {
    callOptions('PbftNode.reconfigure', options);
    const checked = checkApprovals(approvals);
    const request = outcomeIn(this.history(), checked[0]!) ?? requestFor(this.configuration(), checked);
    if ('outcome' in request) return request;

    const missingQuorum = this.parts.contact.missingQuorum();
    if (missingQuorum !== null) return { outcome: 'rejected', reason: missingQuorum };

    await this.driver.propose(encodeRequest(request), options); // The core responds when the epoch ends.
    return outcomeIn(this.history(), checked[0]!) ?? { outcome: 'unknown' };
  }

  /**
   * Takes an online backup of the requests that were acknowledged before the call. The replica confirms its position with
   * a quorum, and catches up if it lags. If the last stable checkpoint is older, the primary is asked for a new one.
   *
   * @example
   * ```ts
   * import { createWriteStream } from 'node:fs';
   * import { pipeline } from 'node:stream/promises';
   * import type { PbftNode } from '@dsys/pbft/driver';
   *
   * declare const node: PbftNode;
   * const backup = await node.backup({ signal: AbortSignal.timeout(60_000) });
   * if (backup.outcome === 'backed-up') await pipeline(backup.bytes, createWriteStream('monday.backup', { mode: 0o600 }));
   * ```
   */
  async backup(options: CallOptions = {}): Promise<BackupResult> {
    callOptions('PbftNode.backup', options);
    return await backUp(this.parts, options);
  }

  /**
   * Checks a client's connection token. Pass it to the client transport: `openWebSocket({ self: node.id, authorize:
   * node.authorize })`.
   */
  readonly authorize = async ({
    id: name,
    token,
  }: {
    readonly id: string;
    readonly token: string | null;
  }): Promise<boolean> => {
    const cluster = this.configuration();
    const key = await this.parts.clients.keyOf(name, cluster);
    return key !== null && token !== null && isValidToken(cluster, this.id, name, key, token);
  };

  /**
   * Returns the signed statements that this replica holds, for the last two checkpoint intervals and for recent views
   * of the current epoch. If two ledgers diverge, pass the statements of both replicas to `findEquivocations` to identify the Byzantine
   * replicas.
   */
  statements(): readonly Statement[] {
    return statementsOf(this.core.state);
  }

  /**
   * Returns who the current primary is, and the replica's view and progress.
   *
   * @example
   * ```ts
   * import type { PbftNode } from '@dsys/pbft/driver';
   *
   * declare const node: PbftNode;
   * const { primary, view, executed } = node.status();
   * ```
   */
  status(): PbftStatus {
    return statusOf(this.driver.status(), this.core, this.parts.admission.queued);
  }

  /** Returns whether the replica is live and ready, with the reasons if it is not. */
  health(): PbftHealth {
    return healthOf(this.driver.health(), this.core, this.parts.contact.missingQuorum());
  }

  private get core(): PbftCore {
    return this.driver.core as PbftCore;
  }
}

/** Whether a quorum has accepted a client's request in this slot, other than a probe. */
function hasPreparedCall(slot: Slot): boolean {
  const certificate = slot.decided ?? slot.prepared;
  const batch = certificate && bodyOf(slot, certificate.digest);
  return batch?.some((request) => !isReconfiguration(request) && request.timestamp !== PROBE_TIMESTAMP) ?? false;
}

/** Whether the storage was initialized before this start. */
function isInitialized(core: CoreOf<PbftTypes>): boolean {
  const { abstainReason, writesInFlight } = (core as PbftCore).state;
  // On empty storage, recovery immediately writes the identity record.
  return abstainReason === 'damaged' || !writesInFlight.some(({ marks }) => marks.some(({ type }) => type === 'head'));
}

const LOST_DIRECTORY_REMEDY =
  'If a quorum of the members still have their directories, replace this member and its key ("dsys pbft approve --replace"). ' +
  'Otherwise, restore the latest backup, which loses the calls after it.';
