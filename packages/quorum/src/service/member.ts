/** The life cycle of a store's node: start-up, replies to starting nodes, detection of its removal, and shutdown. */
import type { Peer } from '@dsys/core';
import { type Clock, NotInitialized } from '@dsys/core/driver';
import type { ServiceHealth } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { Transport } from '@dsys/transport';
import { QuorumNode } from '../driver/quorum-node.ts';
import { ClusterConfigMismatch } from '../storage/recover.ts';
import { idsOf } from '../topology/topology.ts';
import { type InitialSettings, initialSettingsFrom, prefixesReply } from './added-prefixes.ts';
import { discover } from './discovery.ts';
import {
  checkRestoredOnce,
  isRestored,
  openRecord,
  recordOf,
  restoredRecordOf,
  STORE,
  splitRecordOf,
} from './identity.ts';
import type { Settings } from './options.ts';
import { checkPeers, viewOf } from './peer-checks.ts';
import { awaitedBy } from './readiness.ts';
import { isSoleInitialMember, separateStores } from './restored.ts';
import type { StoreEvents, StoreMemberInfo } from './types.ts';
import { UpdateQueues } from './update-queues.ts';

const READY_POLL_MS = 20;
const CHECK_INTERVAL_MS = 1_000;
/** The requests in flight must finish well within `requestTimeoutMs`, after which their replicas count as down. */
const WINDOW = { maxCalls: 256, maxBytes: 4 * 2 ** 20 };

export class Member {
  readonly settings: Settings;
  readonly clock: Clock;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
  /** The application's calls. Membership changes do not wait in it. */
  readonly calls: shared.CallQueue;
  /** The writes of `update`, whose reads have already waited in `calls`. They go first. */
  readonly continuations: shared.CallQueue;
  readonly updates: UpdateQueues;
  readonly metrics: shared.MetricSet;
  private readonly admission: shared.Admission;
  private readonly events: shared.Emitter<StoreEvents> = new shared.Emitter(['members', 'dataLoss', 'closed']);
  private readonly environment: shared.ServiceEnvironment;
  private readonly lifeCycle: shared.LifeCycle;
  private readonly sender: shared.Sender;
  private readonly waits: shared.WaitLog;
  private readonly splits: shared.SplitDetector;
  private record: shared.DiskRecord | null = null;
  private running: { readonly node: QuorumNode; readonly transport: Transport } | null = null;
  private initial: InitialSettings | null = null;
  private isDiscovering = false;
  private lossAtStart: StoreEvents['dataLoss'] | null = null;
  private announced = '';

  /** The member owns the environment's storage and network, and closes them. */
  constructor(settings: Settings, environment: shared.ServiceEnvironment) {
    const { clock, network } = environment;
    this.settings = settings;
    this.environment = environment;
    this.clock = clock;
    this.lifeCycle = new shared.LifeCycle(settings, clock, { release: (event) => this.release(event) });
    this.signal = this.lifeCycle.signal;
    this.admission = new shared.Admission(clock, settings.maxQueuedBytes);
    this.continuations = new shared.CallQueue(this.admission, WINDOW);
    this.calls = new shared.CallQueue(this.admission, { ...WINDOW, isOpen: () => this.continuations.isEmpty });
    this.updates = new UpdateQueues(this.admission, WINDOW.maxCalls, this.signal);

    const { metrics }: Pick<shared.CommonOptions, 'metrics'> = settings.nodeOptions;
    this.metrics = new shared.MetricSet(metrics, { 'dsys.cluster': settings.name, 'dsys.node': settings.id });
    this.admission.observe(this.metrics);
    shared.observeReadiness(this.metrics, () => this.health());
    this.sender = { name: settings.name, network, clock, signal: this.signal };
    this.waits = new shared.WaitLog(clock, settings.log, settings.id);

    this.splits = new shared.SplitDetector({
      settings,
      clock,
      identity: () => ({
        id: settings.id,
        cluster: settings.name,
        clusterId: this.view()!.clusterId,
        initialMembers: this.record?.peers ?? [],
      }),
      hasAlwaysBeenAlone: () => this.node.status().ring.version === 1 && this.list().length === 1,
    });

    environment.credentials?.start(this.metrics);
    network.serve(
      shared.listenerFor(settings, (request, credential) => {
        if (request.type === 'introduce') return this.onIntroduction(request, credential);
        if (request.type === 'prefixes') return this.addedPrefixes();
        return request.type === 'status' ? this.status() : shared.refusal('wrong-cluster', 'it is a quorum store');
      }),
    );
  }

  /** The node, once it has started. */
  get node(): QuorumNode {
    return this.running!.node;
  }

  /**
   * Resolves once the member is ready. On failure, it closes everything.
   *
   * @param onNode - Called as soon as the node runs, so that an operator can inspect a node that is waiting.
   */
  start(onNode?: (node: QuorumNode) => void): Promise<void> {
    return this.lifeCycle.start(async () => {
      await this.startNode();
      await this.checkRestoreAtStart();
      onNode?.(this.node);
      await this.waitUntilReady();
      this.announceMembers();
      this.lifeCycle.repeat(() => this.check(), CHECK_INTERVAL_MS);
    });
  }

  on<K extends keyof StoreEvents>(name: K, listener: (event: StoreEvents[K]) => void): () => void {
    const unsubscribe = this.events.on(name, listener);
    const { lossAtStart } = this;
    if (name === 'dataLoss' && lossAtStart !== null) queueMicrotask(() => listener(lossAtStart as StoreEvents[K]));
    return unsubscribe;
  }

  setCredentials(given: unknown): void {
    if (this.environment.credentials === undefined) throw shared.withoutTls();
    this.environment.credentials.replace(given);
  }

  /** Whether the node refuses requests because its data directory is missing. */
  get isSuspended(): boolean {
    return this.environment.storage.status().missingDirectory !== undefined;
  }

  health(): ServiceHealth {
    const health = this.nodeHealth();
    return this.environment.credentials?.addTo(health) ?? health;
  }

  private nodeHealth(): ServiceHealth {
    const own = this.running?.node.health() ?? { live: true, ready: false, reasons: [], warnings: [] };
    if (this.lifeCycle.isClosing) return { ...own, ready: false };
    if (this.lifeCycle.isReady) {
      const splits = [...this.splits.warnings(), ...shared.splitWarnings(this.settings, this.list())];
      const warnings = [...own.warnings, ...splits, ...this.admission.warnings()];
      return { ...own, warnings };
    }
    return { ...own, ready: false, reasons: [{ code: 'starting', detail: `waiting for ${this.waits.reason}` }] };
  }

  /** Returns this node's view of the members. */
  list(): StoreMemberInfo[] {
    const { ring, down } = this.node.status();
    const target = idsOf(ring.targetMembers);
    const all = new Map([...ring.members, ...(ring.nextMembers ?? []), ...ring.targetMembers].map((m) => [m.id, m]));

    const stateOf = (id: string): StoreMemberInfo['state'] => {
      if (!target.includes(id)) return 'leaving';
      if (!ring.nodes.includes(id)) return 'joining';
      return ring.refilling.includes(id) ? 'refilling' : 'active';
    };

    return [...all.keys()].sort().map((id) => ({
      id,
      address: all.get(id)!.address ?? this.withAddresses([{ id, address: '' }])[0]!.address,
      state: stateOf(id),
      isDown: down.includes(id),
    }));
  }

  close(): Promise<void> {
    return this.lifeCycle.close();
  }

  /** Stops after a simulated crash. */
  abandon(): Promise<void> {
    return this.lifeCycle.abandon();
  }

  private async startNode(): Promise<void> {
    const { storage, network, clock, random } = this.environment;
    const { id, name, members, nodeOptions, log } = this.settings;
    const isEmpty = !shared.hasLog(storage);
    this.record = isEmpty ? await this.createRecord() : await openRecord(this.settings, storage.snapshots, this.sender);

    const nodes = this.record?.peers.length ? this.withAddresses(this.record.peers) : members;
    this.initial ??= await initialSettingsFrom(shared.mergePeers(id, members), this.settings, this.sender);
    this.signal.throwIfAborted();

    // An emptied disk cannot know its earlier counts. If they are constant, the transport prefers the newest process.
    const peers = shared.mergePeers(id, members, nodes);
    const transport = await network.openPeers({ clusterId: STORE, incarnation: 1, boot: 0, peers });
    const options = {
      ...nodeOptions,
      ...(this.initial ?? this.settings).replication,
      cluster: name,
      id,
      nodes,
      transport,
      storage: shared.withoutRecords(storage),
      clock,
      log,
      metrics: this.metrics,
      signal: this.signal,
      seed: random(),
      diskId: 1 + random() * 2 ** 15 + (random() % 2 ** 15),
    };

    // `discover` has checked the IDs of a new store. This disk may replace one of an existing store.
    const knownNodes = nodes.map((node) => ({ ...node, allowWhitespace: true }));
    const initialize = (): Promise<QuorumNode> =>
      idsOf(nodes).includes(id) ? QuorumNode.bootstrap({ ...options, nodes: knownNodes }) : QuorumNode.join(options);

    const restart = (): Promise<QuorumNode> =>
      QuorumNode.restart(options).catch((error: unknown) => {
        // A crash interrupted the first write.
        if (error instanceof NotInitialized && this.record !== null) return initialize();
        // A restored log has only this node, whatever the `members` option lists.
        if (error instanceof ClusterConfigMismatch && this.record === null && nodes.length > 1) {
          return QuorumNode.restart({ ...options, nodes: nodes.filter((each) => each.id === id) });
        }
        throw error;
      });

    const node = await (isEmpty ? initialize() : restart());
    this.running = { node, transport };

    // The shutdown may have run while there was no node to close.
    if (this.lifeCycle.isClosing) await node.close();
    node.on('failed', (error) => this.lifeCycle.stop('failed', error));
    node.on('closing', () => this.lifeCycle.stop('closed', null));
    node.on('left', () => this.lifeCycle.stop('removed', shared.removed(id)));
    node.on('dataLoss', ({ reason }) => {
      if (!this.lifeCycle.isReady) this.lossAtStart = { reason };
      this.events.emit('dataLoss', () => ({ reason }));
    });
    node.on('ringChange', () => this.announceMembers());
  }

  /** See `restored.ts`. */
  private async checkRestoreAtStart(): Promise<void> {
    const { node, settings, sender } = this;
    const isFirstStart = this.record === null && settings.members.length > 1 && isSoleInitialMember(node);
    if (!isFirstStart && !isRestored(this.record)) return;

    const others = await separateStores(node, settings, sender);
    this.signal.throwIfAborted();
    if (isFirstStart) {
      this.record = restoredRecordOf(settings, others);
      await shared.writeRecord(this.environment.storage.snapshots, this.record);
      checkRestoredOnce(this.record);
    } else if (others.length > 0) {
      throw shared.secondRestore(settings.id, others[0]!.id);
    }
  }

  /** Of two restored stores that serve calls, the one with further members continues, or else the one with the lower ID. */
  private async checkRestoreWhileServing(): Promise<void> {
    const { id, log } = this.settings;
    const others = await separateStores(this.node, this.settings, this.sender);
    const other = others.find((each) => each.size > 1 || each.id < id);
    if (other === undefined) return;
    const error = shared.secondRestore(id, other.id);
    log('error', error.message, { node: id });
    await this.lifeCycle.stop('failed', error);
  }

  private async createRecord(): Promise<shared.DiskRecord> {
    this.isDiscovering = true;
    const { nodes, initial } = await discover(this.settings, this.sender, this.waits);
    this.initial = initial;
    this.isDiscovering = false;
    const record = recordOf(this.settings, nodes);
    await shared.writeRecord(this.environment.storage.snapshots, record);
    return record;
  }

  /** Prefers the addresses in the `members` option, because machines can move. */
  private withAddresses(nodes: readonly Peer[]): Peer[] {
    const known = [...this.settings.members, ...(this.record?.peers ?? [])];
    return nodes.map((node) => known.find(({ id }) => id === node.id) ?? node);
  }

  private async waitUntilReady(): Promise<void> {
    let problems = '';
    // A new disk has just had its replies.
    let askAt = this.environment.storage.boot > 1 ? 0 : this.clock.now() + CHECK_INTERVAL_MS;
    for (;;) {
      if (this.clock.now() >= askAt) {
        const answers = await this.askPeers(shared.mergePeers(this.settings.id, this.list(), this.settings.members));
        // The other listed nodes may still run the store from which the backup was taken.
        if (!isRestored(this.record) || !isSoleInitialMember(this.node)) {
          shared.checkAccepted(this.settings.name, answers);
        }
        problems = shared.problemsIn(answers);
        askAt = this.clock.now() + CHECK_INTERVAL_MS;
      }

      this.signal.throwIfAborted();
      const awaited = awaitedBy(this.node, this.settings, this.record !== null);
      if (awaited === null) return;

      if (problems === '' && this.node.status().ring.membership === 'member') {
        this.waits.expecting(awaited);
      } else {
        this.waits.waitingFor(awaited, problems);
      }
      await shared.pause(this.clock, READY_POLL_MS, this.signal);
    }
  }

  private async check(): Promise<void> {
    this.announceMembers();
    if (this.record?.peers.length && this.node.status().ring.version > 1) {
      // The log now has all addresses, and the first ring may include nodes that are gone.
      this.record = { ...this.record, peers: [] };
      await shared.writeRecord(this.environment.storage.snapshots, this.record).catch(() => undefined);
    }

    const down = this.list().filter(({ isDown }) => isDown);
    await this.askPeers(down);
    if (isRestored(this.record)) await this.checkRestoreWhileServing();
  }

  /** Stops the node if one of `peers` knows that it was removed. Returns their statuses. */
  private async askPeers(peers: readonly Peer[]): Promise<Map<string, shared.Answer>> {
    const { statuses, isRemoved } = await checkPeers(this.sender, this.node, this.view(), peers);
    if (isRemoved) await this.lifeCycle.stop('removed', shared.removed(this.settings.id));
    return statuses;
  }

  private view(): shared.ClusterView | null {
    return this.running && viewOf(this.node, this.list());
  }

  private onIntroduction(introduction: shared.Introduction, credential: shared.Credential): shared.ServiceReply {
    const { settings, lifeCycle, environment } = this;
    const view = this.view();
    if (view === null) return shared.refusal('unavailable', 'it is starting');

    const error = lifeCycle.isReady ? this.splits.receive(introduction, credential) : null;
    if (error !== null) {
      lifeCycle.isReady = false;
      settings.log('error', error.message, { node: settings.id });
      const stop = (): Promise<void> => lifeCycle.stop('failed', error);
      shared.writeRecord(environment.storage.snapshots, splitRecordOf(settings, introduction.members)).then(stop, stop);
    }

    return { type: 'view', ...view, isReady: lifeCycle.isReady };
  }

  private addedPrefixes(): shared.ServiceReply {
    if (this.running === null) return shared.refusal('unavailable', 'it is starting');
    return prefixesReply(this.node['core'].state);
  }

  private status(): shared.ServiceReply {
    const { members, create } = this.settings;
    const rules = this.running?.node['core'].state.initialPlacement.rules.toString(16) ?? this.settings.rules;
    const common = { type: 'ring', mayCreate: create !== 'never', rules } as const;
    if (this.isDiscovering) return { ...common, isEmpty: true, ringVersion: 0, epoch: 0, nodes: members, known: [] };

    const ring = this.running?.node.status().ring;
    if (ring?.membership !== 'member') return shared.refusal('unavailable', 'it is starting');

    const listed = this.list();
    const nodes = listed.filter(({ id }) => ring.nodes.includes(id));
    const connected = this.running!.transport.peerAddresses?.().keys() ?? [];
    const known = [...new Set([...idsOf(listed), ...ring.waitingFor, ...connected])];
    return { ...common, isEmpty: false, ringVersion: ring.version, epoch: ring.epoch, nodes, known };
  }

  private announceMembers(): void {
    const members = this.list();
    const text = JSON.stringify(members);
    if (text !== this.announced) this.events.emit('members', () => members);
    this.announced = text;
  }

  private async release(event: shared.CloseEvent): Promise<void> {
    this.calls.close();
    this.continuations.close();
    this.metrics.close();
    try {
      await (this.running?.node ?? this.environment.storage).close();
    } finally {
      await this.environment.network.close();
      this.events.emit('closed', () => event);
    }
  }
}
