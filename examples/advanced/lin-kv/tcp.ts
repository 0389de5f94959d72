/** A TCP node with a peer port, a client port and a data directory. */
import type { Server } from 'node:net';
import type { Transport } from '@dsys/transport';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { type Credentials, openPort } from './port.ts';
import type { Protocol, Service } from './service.ts';

export interface TcpNodeOptions {
  readonly protocol: Protocol;
  readonly id: string;
  /** Where peers connect, and where clients do: `host:port`. */
  readonly listen: string;
  readonly clients: { readonly host: string; readonly port: number };
  /** Member addresses. The list becomes the first log entry, so it must be identical on all nodes. */
  readonly members: ReadonlyMap<string, string>;
  /** Local address overrides, for example for a tunnel or a proxy. */
  readonly via: ReadonlyMap<string, string>;
  readonly data: string;
  /** Whether a node with an empty disk waits to be added to an existing cluster. */
  readonly join: boolean;
  /** The disk's incarnation number. Increment it when replacing a lost disk. */
  readonly incarnation: number;
  /** Bytes of log after which a snapshot is taken. */
  readonly snapshotAfterBytes: number;
  readonly tls: Credentials | null;
}

export interface TcpNode {
  readonly service: Service;
  close(): Promise<void>;
}

/** Starts a node; resolves when peers and clients can reach it. */
export async function startTcpNode(options: TcpNodeOptions): Promise<TcpNode> {
  const { protocol, id, listen, clients, members, via, data, join, incarnation, snapshotAfterBytes, tls } = options;
  const storage = await openLog(data);
  const transport = await openTcp({
    self: id,
    listen,
    peers: seenVia(via, members),
    clusterId: 'lin-kv',
    incarnation,
    boot: storage.boot,
    protocol: { min: protocol.number, max: protocol.number },
    ...(tls === null ? {} : { tls }),
  });
  const service = await protocol.start({
    ...{ id, incarnation, snapshotAfterBytes, storage, join },
    members: Array.from(members, ([member, address]) => ({ id: member, address })),
    transport: lookingVia(via, transport),
  });
  const port = await openPort(service, { ...clients, tls });
  return { service, close: () => close(service, port) };
}

async function close(service: Service, port: Server): Promise<void> {
  port.close();
  await service.close();
}

function seenVia(via: ReadonlyMap<string, string>, peers: ReadonlyMap<string, string>): Map<string, string> {
  return new Map(Array.from(peers, ([id, address]) => [id, via.get(id) ?? address]));
}

/** Applies this node's address overrides to the member addresses from the log. */
function lookingVia(via: ReadonlyMap<string, string>, transport: Transport): Transport {
  return {
    self: transport.self,
    maxFrameBytes: transport.maxFrameBytes,
    send: (to, frame, lane) => transport.send(to, frame, lane),
    receive: (onFrame) => transport.receive(onFrame),
    writable: (to, lane) => transport.writable(to, lane),
    setPeers: (peers) => transport.setPeers?.(seenVia(via, peers)),
    peerAddresses: () => transport.peerAddresses?.() ?? new Map(),
    close: () => transport.close(),
  };
}
