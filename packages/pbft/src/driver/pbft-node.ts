import { isDecodeError, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { Applied, CoreOf, StateMachine, Unknown } from '@dsys/core';
import {
  type AskOptions,
  type Busy,
  beginLog,
  CALL_OPTION_NAMES,
  type Driver,
  type DriverEvents,
  LOG_NODE_OPTION_NAMES,
  LogNode,
  type LogNodeOptions,
} from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { CloseOptions } from '@dsys/wal';
import { isIntroduced } from '../clients/auth-token.js';
import { type Cluster, checkCluster, type PbftCluster } from '../cluster.js';
import { decodeRequest } from '../codec/messages.js';
import type { PbftCore } from '../core.js';
import { type EquivocationProof, type Statement, statementsOf } from '../evidence.js';
import { SigningKey } from '../keys/index.js';
import type { Request } from '../message.js';
import { pickOptions } from '../option-checks.js';
import { PBFT_OPTION_NAMES, PBFT_SUGGESTIONS, type PbftOptions, withDefaults } from '../options.js';
import { pbft } from '../protocol.js';
import { withClients } from '../reply-cache/with-clients.js';
import { requestText } from '../statement.js';
import type { PbftAnswer, PbftEvent, PbftTypes } from '../types.js';
import { PbftGuard } from './authenticator.js';
import { ClientKeys, type Clients } from './client-keys.js';
import { healthOf, type PbftHealth, type PbftStatus, statusOf } from './health.js';
import { Claims } from './signature-cache.js';
import { checkSizes } from './sizes.js';
import { Verifiers } from './verifiers.js';

/** The cluster, the same on all replicas; this replica's id, key, transport, storage and state machine; and its settings. */
export interface PbftNodeOptions extends PbftOptions, Omit<LogNodeOptions<PbftTypes>, 'commandBytes'> {
  readonly cluster: PbftCluster;
  /** The secret key of this replica, as `SigningKey.from` takes it. */
  readonly key: SigningKey | Uint8Array | string;
  /** The clients that may ask, the same on all replicas. */
  readonly clients: Clients;
  /** Threads that verify signatures, 0..64. Default: one less than the processors, at least 1 and at most 4. */
  readonly threads?: number;
}

const { commandBytes: _, ...DRIVER_OPTION_NAMES } = LOG_NODE_OPTION_NAMES;

const OPTION_NAMES: OptionNames<PbftNodeOptions> = {
  ...DRIVER_OPTION_NAMES,
  ...PBFT_OPTION_NAMES,
  cluster: true,
  key: true,
  clients: true,
  threads: true,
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

/** The events of a node: those of PBFT, and those of the driver. */
export interface PbftNodeEvents extends Omit<DriverEvents<PbftTypes>, 'event'> {
  /** The replica takes part in another view now. */
  readonly view: Extract<PbftEvent, { type: 'view' }>;
  /** The replica has given up its view. */
  readonly viewChange: Extract<PbftEvent, { type: 'viewChange' }>;
  /** This replica never votes again: its disk has lost records, or is not its first. */
  readonly votingDisabled: { readonly type: 'votingDisabled'; readonly reason: 'damaged' | 'replaced' };
  /** @deprecated Use `votingDisabled`. */
  readonly abstains: Extract<PbftEvent, { type: 'abstains' }>;
  /** Another replica has signed two stories. `verifyEquivocation` shows it to anybody. */
  readonly equivocation: { readonly type: 'equivocation'; readonly proof: EquivocationProof };
  /** @deprecated Use `equivocation`. */
  readonly liar: Extract<PbftEvent, { type: 'liar' }>;
}

/**
 * The answer of one replica to a request. It may be the one that lies: a client compares the results of several. After `unknown`, ask for
 * the same again.
 */
export type RequestResult =
  | Applied
  | Unknown
  | Busy
  | PbftAnswer
  /** The client is not known here, or has not signed this request. */
  | { readonly outcome: 'not-signed' };

/** The secret key is not that of this replica. */
export class WrongKey extends Error {
  override readonly name: string = 'WrongKey';
  readonly code = 'wrong-key';

  constructor(id: NodeId, { replicas }: Cluster, publicKey: string) {
    const owner = replicas.find((replica) => replica.publicKey === publicKey)?.id;
    const whose = owner === undefined ? 'that of no replica in the cluster' : `that of ${owner}`;
    super(`The key of ${id} is ${whose}: its public half is ${publicKey}.`);
  }
}

/** The protocol events that `on` accepts and lists in its error message. */
const EVENTS = ['view', 'viewChange', 'equivocation', 'votingDisabled', 'abstains', 'liar'] as PbftEvent['type'][];

interface Parts {
  readonly driver: Driver<PbftTypes>;
  readonly cluster: Cluster;
  readonly clients: ClientKeys;
  readonly claims: Claims;
  readonly stateMachine: StateMachine;
}

/**
 * One replica that runs, of a cluster in which some may lie. From the start on, transport and storage are the node's, and closed with it.
 *
 *     client ──► request, signed ──► node ──► order that a quorum has signed ──► state machine ──► result ──► client compares f + 1
 *
 * `bootstrap` begins on an empty disk and `restart` goes on from one that has been used, and neither guesses: a replica that lost its disk
 * and quietly began anew would contradict what it has signed.
 */
export class PbftNode {
  private readonly driver: Driver<PbftTypes>;
  private readonly face: LogNode<PbftTypes, PbftAnswer, PbftNodeEvents>;
  private readonly cluster: Cluster;
  private readonly clients: ClientKeys;
  private readonly claims: Claims;

  /**
   * Begins on an empty disk. If it takes the place of one that was lost, `incarnation` must be higher than that one's. Rejects with
   * `AlreadyBegun` on a disk where this replica has begun; with `BadKey`, `WrongKey`, and `RangeError` or `TypeError` naming a bad option.
   * Then nothing was written, and transport and storage are the caller's to close.
   */
  static bootstrap(options: PbftNodeOptions): Promise<PbftNode> {
    return PbftNode.start(options, 'bootstrap');
  }

  /**
   * Goes on from the disk. Rejects with `NotBegun` on an empty one, with `WrongDisk` on one of another replica or cluster, with
   * `OtherCluster` where members, keys or limits were others, else as `bootstrap`.
   */
  static restart(options: PbftNodeOptions): Promise<PbftNode> {
    return PbftNode.start(options, 'restart');
  }

  private static async start(given: PbftNodeOptions, how: 'bootstrap' | 'restart'): Promise<PbftNode> {
    resolveOptions(`PbftNode.${how}`, given, OPTION_NAMES, { suggestions: SUGGESTIONS });
    const { id, transport, storage, stateMachine, threads, log } = given;
    const cluster = checkCluster(given.cluster);
    const options = withDefaults(pickOptions(given, PBFT_OPTION_NAMES));
    const key = given.key instanceof SigningKey ? given.key : SigningKey.from(given.key);
    const replica = cluster.replicas.find((each) => each.id === id);
    if (replica === undefined) throw outOfRange('id', `one of ${cluster.ids.join(', ')}`, id);
    if (replica.publicKey !== `${key.publicKey}`) throw new WrongKey(id, cluster, `${key.publicKey}`);
    checkSizes(cluster, transport, storage);
    const clients = new ClientKeys(given.clients);
    const verifiers = new Verifiers({
      ...(threads !== undefined && { threads }),
      onDeath: (error) => log?.('warn', 'a thread that verifies signatures has died', { error: String(error) }),
    });
    try {
      const claims = new Claims(cluster, clients, verifiers);
      const guard = new PbftGuard({ cluster, id, key, claims });
      const driver = await beginLog<PbftTypes>(
        { ...given, stateMachine: withClients(stateMachine) },
        { how, protocol: pbft(given.cluster), options, hasBegun, face: 'PbftNode', guard },
      );
      void driver.ended.then(() => verifiers.close());
      return new PbftNode({ driver, cluster, clients, claims, stateMachine });
    } catch (error) {
      verifiers.close();
      throw error;
    }
  }

  private constructor({ driver, cluster, clients, claims, stateMachine }: Parts) {
    this.driver = driver;
    this.cluster = cluster;
    this.clients = clients;
    this.claims = claims;
    this.face = new LogNode({ driver, stateMachine, events: EVENTS });
  }

  /** As the transport and the cluster know it. */
  get id(): NodeId {
    return this.driver.id;
  }

  /** The view in which the replica takes part, or for which it waits. */
  get view(): number {
    return this.core.state.view;
  }

  /**
   * Takes a request that a client has signed, and resolves with this replica's answer once it has executed it. `PbftClient` makes such
   * requests, and `serveClients` hands them over.
   */
  async request(bytes: Uint8Array, options: AskOptions = {}): Promise<RequestResult> {
    checkNames('PbftNode.request', options, CALL_OPTION_NAMES);
    let request: Request;
    try {
      request = decodeRequest(bytes);
    } catch (error) {
      if (isDecodeError(error)) return { outcome: 'malformed' };
      throw error;
    }
    const operationBytes = request.operation.length;
    if (operationBytes > this.cluster.requestBytes) return { outcome: 'too-large', operationBytes };
    const { client, signature } = request;
    const text = requestText(this.cluster, request);
    const isSigned = await this.claims.areValid([{ signer: { type: 'client', client }, text, signature }]);
    return isSigned ? this.driver.propose(bytes, options) : { outcome: 'not-signed' };
  }

  /** Whether a client is the one that it says it is: `openWebSocket({ self, authorize: node.authorize })` asks at the door. */
  readonly authorize = async ({
    id: name,
    token,
  }: {
    readonly id: string;
    readonly token: string | null;
  }): Promise<boolean> => {
    const key = await this.clients.keyOf(name);
    return key !== null && token !== null && isIntroduced(this.cluster, this.id, name, key, token);
  };

  /**
   * Everything signed that this replica holds: since the last checkpoint but one, and of the last views. Where two ledgers differ,
   * `findEquivocations(cluster, statements, verifyClaim)` finds the guilty in the statements of both.
   */
  statements(): readonly Statement[] {
    return statementsOf(this.core.state);
  }

  /** Resolves when the node accepts requests again after `busy` (backpressure), or when it has stopped. */
  waitForCapacity(): Promise<void> {
    return this.face.room();
  }

  /** Figures as of now. */
  status(): PbftStatus {
    return statusOf(this.driver.status(), this.core);
  }

  /** Whether the node is of use, and if not, why. */
  health(): PbftHealth {
    return healthOf(this.driver.health(), this.core);
  }

  /** Calls `listener` at each event of this name, and returns the way to stop. Throws `TypeError` for a name that there is not. */
  on<K extends keyof PbftNodeEvents>(name: K, listener: (event: PbftNodeEvents[K]) => void): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    // The core emits these two events under their deprecated names only, because saved simulation runs contain them.
    const emit = listener as (event: PbftNodeEvents['equivocation' | 'votingDisabled']) => void;
    if (name === 'equivocation')
      return this.face.on('liar', ({ accusation }) => emit({ type: 'equivocation', proof: accusation }));
    if (name === 'votingDisabled')
      return this.face.on('abstains', ({ reason }) => emit({ type: 'votingDisabled', reason }));
    return this.face.on(name, listener);
  }

  /** Ends the node, with its transport and storage. Requests that wait are answered `unknown`. `abandon` waits for no disk. */
  close(options: CloseOptions = {}): Promise<void> {
    checkNames('PbftNode.close', options, { abandon: true });
    return this.driver.close(options);
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private get core(): PbftCore {
    return this.driver.core as PbftCore;
  }
}

/** Warns about unknown options of a method. Never throws: the driver rejects a value that is not an options object. */
function checkNames<T extends object>(caller: string, options: T, names: NoInfer<OptionNames<T>>): void {
  if (typeof options === 'object' && options !== null && !Array.isArray(options))
    resolveOptions(caller, options, names);
}

/** Whether the disk had the replica's identity before this start. */
function hasBegun(core: CoreOf<PbftTypes>): boolean {
  const { abstains, inFlight } = (core as PbftCore).state;
  // The first record of a disk is that of its identity, and it is asked for at once.
  return abstains === 'damaged' || !inFlight.some(({ marks }) => marks.some(({ type }) => type === 'head'));
}
