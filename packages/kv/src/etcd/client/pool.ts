/** Chooses the endpoint for each attempt. All calls use one endpoint until it fails, and then the next one in the list. */
import type { Clock } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { dnsDelayOf } from '@dsys/transport';
import type { ResponseOf } from '../proto/index.ts';
import { Call, encodeRequest } from './call.ts';
import { ClusterIdentity, type ClusterInfo } from './cluster-identity.ts';
import { Connection } from './connection.ts';
import type { Endpoint } from './endpoints.ts';
import { Failure, failureOfConnect } from './failure.ts';
import type { ClientSettings } from './options.ts';

const CONNECT_TIMEOUT_MS = 10_000;
/** A caller tries the next endpoint after this time. The handshake continues, so a slow endpoint is still reached. */
const CONNECT_STAGGER_MS = 1_000;
/** Minimum time between a failed handshake and the next one, however many callers are waiting. */
const RECONNECT_DELAY_MS = 100;
/** Time for which the client looks for its cluster before it moves to another one. */
const PROBE_TIMEOUT_MS = 3_000;

interface Slot {
  readonly endpoint: Endpoint;
  /** There are several if one is draining, or has as many streams as the server allows. */
  connections: Connection[];
  opening: { readonly connection: Connection; readonly done: Promise<Failure | null> } | null;
  /** The latest failure of a handshake, unless one has succeeded since. */
  failure: Failure | null;
  failedAtMs: number;
}

export class Pool {
  private readonly settings: ClientSettings;
  private readonly clock: Clock;
  private readonly slots: ReadonlyMap<Endpoint, Slot>;
  private readonly identity: ClusterIdentity;
  private readonly closing = new AbortController();
  private index = 0;

  constructor(settings: ClientSettings, clock: Clock, replacement: shared.ClusterReplacement) {
    this.settings = settings;
    this.clock = clock;
    this.identity = new ClusterIdentity(clock, replacement);
    this.slots = new Map(
      settings.endpoints.map((endpoint) => [
        endpoint,
        { endpoint, connections: [], opening: null, failure: null, failedAtMs: 0 },
      ]),
    );
  }

  get current(): Endpoint {
    return this.settings.endpoints[this.index]!;
  }

  /** Moves on from an endpoint that failed. Concurrent calls that report the same endpoint move only one step. */
  demote(endpoint: Endpoint): void {
    if (endpoint === this.current) this.index = (this.index + 1) % this.slots.size;
  }

  /** Returns a connection that accepts a call right now, if there is one. */
  available(endpoint: Endpoint): Connection | undefined {
    return this.slots.get(endpoint)!.connections.find((each) => each.isAvailable());
  }

  /**
   * Opens a further connection, or joins the handshake that is in progress.
   *
   * @param mayGiveUp - Whether to stop waiting for a slow handshake.
   * @throws Failure if it does not succeed.
   */
  async connect(endpoint: Endpoint, signal: AbortSignal, mayGiveUp: boolean): Promise<void> {
    const slot = this.slots.get(endpoint)!;
    if (slot.failure !== null && this.clock.now() - slot.failedAtMs < RECONNECT_DELAY_MS) throw slot.failure;
    if (signal.aborted) throw noResponse(endpoint);
    const { done } = slot.opening ?? this.open(slot);
    const deadline = shared.deadlineIn(this.clock, mayGiveUp ? CONNECT_STAGGER_MS : CONNECT_TIMEOUT_MS, signal);
    const failure = await shared.withSignal(this.clock, deadline, (over) =>
      Promise.race([done, shared.whenAborted(over).then(() => noResponse(endpoint))]),
    );
    if (failure !== null) throw failure;
  }

  /** Sends later calls over new connections. */
  drain(): void {
    for (const { connections } of this.slots.values()) for (const connection of connections) connection.drain();
  }

  close(): void {
    this.closing.abort();
    for (const { connections, opening } of this.slots.values()) {
      for (const connection of [...connections, opening?.connection]) connection?.destroy('the client was closed');
    }
  }

  private open(slot: Slot): NonNullable<Slot['opening']> {
    const connection = new Connection(slot.endpoint, this.settings, this.clock, () => this.demote(slot.endpoint));
    const cancelTimeout = this.clock.wakeAfter(CONNECT_TIMEOUT_MS, () =>
      connection.destroy('no response', noResponse(slot.endpoint)),
    );

    const finish = (failure: Failure | null): Failure | null => {
      cancelTimeout();
      slot.opening = null;
      slot.failure = failure;
      slot.failedAtMs = this.clock.now();
      if (failure !== null) connection.destroy(failure.message);
      slot.connections = [...slot.connections, connection].filter((each) => !each.isClosed);
      return failure;
    };

    const done = this.handshake(slot, connection).then(
      () => finish(connection.isAvailable() ? null : new Failure('unavailable', 'the server is shutting down')),
      finish,
    );
    slot.opening = { connection, done };
    return slot.opening;
  }

  /** Checks that the server speaks gRPC and belongs to the same cluster as the others, and records its version. */
  private async handshake(slot: Slot, connection: Connection): Promise<void> {
    await connection.ready;
    let cluster: ClusterInfo | null;
    try {
      const { version, header } = await statusOf(connection);
      connection.version = version;
      cluster = header ? { id: header.cluster_id, revision: header.revision } : null;
    } catch (error) {
      const { kind, message } = error as Failure;
      // A server may restrict Status to some users.
      if (kind === 'rejected' || kind === 'unauthenticated') return;
      if (connection.error !== null) throw failureOfConnect(connection.error, slot.endpoint.isTls);
      throw new Failure(kind === 'unreadable' ? 'rejected' : 'unavailable', message);
    }

    if (cluster === null || !(await this.identity.admit(slot.endpoint, cluster, (id) => this.isAnswering(id, slot)))) {
      return;
    }

    // The old cluster may only have been silent, and must not receive calls when it resumes.
    for (const { connections } of this.slots.values()) {
      for (const old of connections) old.destroy('the cluster was replaced');
    }
  }

  /** Returns whether a cluster answers at another endpoint, or on an earlier connection to this one. */
  private async isAnswering(id: bigint, requester: Slot): Promise<boolean> {
    const others = this.settings.endpoints.filter((endpoint) => endpoint !== requester.endpoint);
    const probes = others.map((endpoint) => new Connection(endpoint, this.settings, this.clock, () => undefined));

    const ask = async (connection: Connection): Promise<true> => {
      await connection.ready;
      if ((await statusOf(connection)).header?.cluster_id !== id) throw new Failure('rejected', 'another ID');
      return true;
    };

    const answered = Promise.any([...probes, ...requester.connections].map(ask)).catch(() => false);
    const deadline = shared.deadlineIn(this.clock, PROBE_TIMEOUT_MS, this.closing.signal);
    const isAnswering = await shared.withSignal(this.clock, deadline, (over) =>
      Promise.race([answered, shared.whenAborted(over).then(() => false)]),
    );
    for (const probe of probes) probe.destroy('the probe has ended');
    return isAnswering;
  }
}

function statusOf(connection: Connection): Promise<ResponseOf<'Status'>> {
  const call = new Call(connection, 'Status', { isRepeatable: true, requiresLeader: false, token: null });
  return call.exchange(encodeRequest('Status', {}));
}

const noResponse = ({ host }: Endpoint): Failure =>
  new Failure(
    'unavailable',
    dnsDelayOf(host) ?? 'no response to the handshake (check the address, firewalls, and that the cluster has started)',
  );
