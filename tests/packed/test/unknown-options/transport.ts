import { generateKeyPairSync } from 'node:crypto';
import {
  MemoryNetwork,
  Multiplexer,
  memoryNetwork,
  multiplex,
  RequestReply,
  requestReply,
  Streams,
  streams,
} from '@dsys/transport';
import { openMessagePorts } from '@dsys/transport/message-port';
import { openNats } from '@dsys/transport/nats';
import { openTcp } from '@dsys/transport/tcp';
import { openWebSocket } from '@dsys/transport/websocket';
import { selfSignedCertificate } from '../../../../apps/cli/src/commands/pbft/certificate.ts';
import type { Rows } from './rows.ts';

const { signal } = new AbortController();
const transport = () => memoryNetwork().join('a');
const tcp = {
  self: 'a',
  clusterId: 'c',
  listen: null,
  peers: new Map(),
  incarnation: 1,
  boot: 1,
  protocol: { min: 1, max: 1 },
};

async function credentials() {
  const key = `${generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })}`;
  const cert = await selfSignedCertificate('a', key);
  return { cert, key, ca: cert };
}

async function closing(opening, use) {
  const opened = await opening;
  try {
    return await use(opened);
  } finally {
    await opened.close();
  }
}

export const rows: Rows = {
  'Flushable.flushAndClose': (unknown) => transport().flushAndClose({ signal, ...unknown }),
  checkedLimits: 'A custom transport passes it all of its own options.',
  'new MemoryNetwork': (unknown) => new MemoryNetwork(unknown),
  'MemoryNetwork.join': (unknown) => memoryNetwork().join('a', unknown),
  'MemoryNetwork.waiting': (unknown) => memoryNetwork().waiting(unknown),
  'MemoryNetwork.deliver': (unknown) => memoryNetwork().deliver(unknown),
  'MemoryNetwork.drop': (unknown) => memoryNetwork().drop(unknown),
  memoryNetwork: (unknown) => memoryNetwork(unknown),
  'new Multiplexer': (unknown) => new Multiplexer(transport(), unknown),
  multiplex: (unknown) => multiplex(transport(), unknown),
  'new RequestReply': (unknown) => new RequestReply(transport(), { boot: 1, ...unknown }),
  'RequestReply.request': (unknown) =>
    requestReply(transport(), { boot: 1 }).request('b', Uint8Array.of(1), { signal, ...unknown }),
  requestReply: (unknown) => requestReply(transport(), { boot: 1, ...unknown }),
  'new Streams': (unknown) => new Streams(transport(), { boot: 1, ...unknown }),
  'Streams.openStream': (unknown) => streams(transport(), { boot: 1 }).openStream('b', [], { signal, ...unknown }),
  streams: (unknown) => streams(transport(), { boot: 1, ...unknown }),
  '/message-port MessagePortTransport.connect': (unknown) =>
    closing(openMessagePorts({ self: 'a' }), (ports) => ports.connect({ postMessage() {} }, unknown)),
  '/message-port openMessagePorts': (unknown) => openMessagePorts({ self: 'a', ...unknown }),
  '/nats NatsConnectionLike.subscribe': 'The NATS client implements it.',
  '/nats openNats': (unknown) => openNats({ self: 'a', connection() {}, ...unknown }),
  '/tcp openTcp': (unknown) => openTcp({ ...tcp, ...unknown }),
  '/tcp openTcp: protocol': (unknown) => openTcp({ ...tcp, protocol: { ...tcp.protocol, ...unknown } }),
  '/tcp openTcp: tls': (unknown) => openTcp({ ...tcp, tls: unknown }),
  '/tcp TcpTransport.setCredentials': async (unknown) => {
    const tls = await credentials();
    return closing(openTcp({ ...tcp, tls }), (opened) => opened.setCredentials({ ...tls, ...unknown }));
  },
  '/websocket openWebSocket': (unknown) => openWebSocket({ self: 'a', ...unknown }),
  '/websocket WebSocketTransport.accept': (unknown) =>
    closing(openWebSocket({ self: 'a' }), (sockets) => sockets.accept({ addEventListener() {} }, unknown)),
};
