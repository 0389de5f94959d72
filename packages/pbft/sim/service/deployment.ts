/** Starts the members and clients of a service on given transports, for the simulation and for tests. */
import type { Clock } from '@dsys/core/driver';
import { CredentialMonitor, MetricSet } from '@dsys/core/service/internal';
import type { Transport, WatchedTransport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { sha256Bytes } from '../../src/authentication/sha256.ts';
import { requestText } from '../../src/authentication/statement.ts';
import { PbftClient } from '../../src/clients/client.ts';
import { type Cluster, checkCluster, type PbftCluster } from '../../src/cluster.ts';
import { SERVICE_VERSION } from '../../src/codec/limits.ts';
import { encodeRequest } from '../../src/codec/messages.ts';
import { SigningKey } from '../../src/keys/index.ts';
import { serviceClientOf } from '../../src/service/client.ts';
import { NO_CONSENT } from '../../src/service/format-upgrader.ts';
import { startMember } from '../../src/service/member.ts';
import { memberSettingsOf } from '../../src/service/options.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import type { PbftMember, PbftServiceClient } from '../../src/service/types.ts';

export const MEMBERS = ['n1', 'n2', 'n3', 'n4'];
export const CLIENTS = ['c1', 'c2'];

/** Deriving a key takes real randomness, so it cannot happen in a simulation. These suffice for seven members. */
const KEYS = new Map(
  [...MEMBERS, 'n5', 'n6', 'n7', ...CLIENTS].map((id) => [
    id,
    SigningKey.from(sha256Bytes(new TextEncoder().encode(id))),
  ]),
);
const publicKeyOf = (id: string): string => `${KEYS.get(id)!.publicKey}`;
const log = () => undefined;

/** These transports have no connections, so they have no events. */
const watched = (transport: Transport) => Object.assign(transport, { on: () => () => undefined }) as WatchedTransport;

/** Splits a member's transport into one for its peers and one for its clients. */
export function split(transport: Transport, isHeard: (from: string) => boolean = () => true): [Transport, Transport] {
  const receivers = new Map<boolean, Parameters<Transport['receive']>[0]>();
  transport.receive((from, frame) => {
    if (isHeard(from)) receivers.get(CLIENTS.includes(from))?.(from, frame);
  });
  const part = (isForClients: boolean): Transport => ({
    self: transport.self,
    maxFrameBytes: transport.maxFrameBytes,
    send: (to, frame, lane) => transport.send(to, frame, lane),
    writable: (to, lane) => transport.writable(to, lane),
    receive(onFrame) {
      receivers.set(isForClients, onFrame);
      return () => void receivers.delete(isForClients);
    },
    close: () => transport.close(),
  });
  return [part(false), part(true)];
}

interface Machine {
  readonly transport: Transport;
  readonly clientTransport: Transport;
  readonly storage: Storage;
  readonly clock: Clock;
}

export class Deployment {
  readonly cluster: Cluster;
  /** The functions with which the members answer requests for their consent. */
  readonly consents = new Map<string, (version: number) => Uint8Array>();
  readonly initialFormatVersion: number;
  /** While it is false, requests for consent get no answer. */
  isConsentGiven = true;

  constructor(
    limits: Partial<PbftCluster>,
    initialFormatVersion = SERVICE_VERSION,
    members: readonly string[] = MEMBERS,
  ) {
    const replicas = members.map((id) => ({ id, publicKey: publicKeyOf(id) }));
    this.cluster = checkCluster({ name: 'ledger', replicas, ...limits });
    this.initialFormatVersion = initialFormatVersion;
  }

  start(machine: Machine, options: Omit<Parameters<typeof memberSettingsOf>[0], 'accept'>): Promise<PbftMember> {
    const { cluster, consents, initialFormatVersion } = this;
    const id = machine.transport.self;
    const nodeOptions = { threads: 0, ...options.nodeOptions };
    return startMember(memberSettingsOf({ accept: () => true, log, ...options, nodeOptions }), {
      ...{ ...machine, id, cluster, initialFormatVersion },
      clientTransport: watched(machine.clientTransport),
      clients: new Map(CLIENTS.map((name) => [name, publicKeyOf(name)])),
      history: [],
      key: KEYS.get(id)!,
      isKeyUsed: false,
      markKeyUsed: async () => undefined,
      consents: {
        serve: (consent) => void consents.set(id, consent),
        request: async (position, version) =>
          (this.isConsentGiven && consents.get(cluster.ids[position]!)?.(version)) || NO_CONSENT,
      },
      credentials: new CredentialMonitor(),
      release: () => machine.clientTransport.close(),
    });
  }

  /** Returns a request of the client c1. */
  signed(operation: Uint8Array, timestamp: number): Uint8Array {
    const request = { client: 'c1', timestamp, operation };
    return encodeRequest({ ...request, signature: KEYS.get('c1')!.sign(requestText(this.cluster, request)) });
  }

  /** Orders a call whatever the format version, as earlier releases did. It names no command, so it changes no state. */
  async submitEarlierCall({ node }: PbftMember): Promise<void> {
    await node.request(this.signed(encodeOperation('commands', 'unknown', []), 1));
  }

  connect<C, Q>(transport: Transport, clock: Clock): PbftServiceClient<C, Q> {
    return serviceClientOf({
      ...{ clock, log, handlers: undefined, timeoutMs: 30_000, maxQueuedBytes: undefined },
      client: PbftClient.open({
        cluster: this.cluster,
        key: KEYS.get(transport.self)!,
        transport: watched(transport),
        clock,
      }),
      metrics: new MetricSet(undefined, {}),
      credentials: new CredentialMonitor(),
    });
  }
}
