/**
 * Node dependencies for the calls under test. No socket is opened: transports and disks are in memory, and the client
 * transport is a stub.
 */
import type * as Clients from '@dsys/core/clients';
import type * as Driver from '@dsys/core/driver';
import type * as Sessions from '@dsys/core/sessions';
import { checkCluster } from '@dsys/pbft';
import type * as PbftClients from '@dsys/pbft/clients';
import { SigningKey } from '@dsys/pbft/keys';
import type * as Quorum from '@dsys/quorum/driver';
import { raft, withSessions } from '@dsys/raft';
import type * as Raft from '@dsys/raft/driver';
import { RaftNode } from '@dsys/raft/driver';
import type * as Transport from '@dsys/transport';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';

const keys = [1, 2, 3, 4].map((fill) => SigningKey.from(new Uint8Array(32).fill(fill)));
const replicas = keys.map(({ publicKey }, i) => ({ id: `n${i + 1}`, publicKey: `${publicKey}` }));
const ledger = { name: 'ledger', replicas };

/** Calls that do not validate their arguments, with reasons. */
const UNCHECKED: readonly (readonly [calls: RegExp, reason: string])[] = [
  [
    /(?:core|codec\/random) (?:below|nextUint32|pick|shuffle|split|unit)$/,
    'A simulated run draws millions of numbers.',
  ],
  [/^@dsys\/(?:core|raft)\S* (?:encode\w+|decodeCommand)$/, 'Every message and every entry passes through these.'],
  [/^@dsys\/core\/snapshots /, 'Cores call these with fields of their own state, and each chunk passes through them.'],
  [/ EtcdTrace\.\w+$/, 'The trace sees every step of a simulated run.'],
  [/ check(?:edLimits|NodeId)$/, 'These are the checks that transports share.'],
  [/ (?:Driver|ProtocolNode)\.close$/, 'A node must close even if `close` is used as an event listener.'],
];
export const isUnchecked = (name: string): boolean => UNCHECKED.some(([calls]) => calls.test(name));

/** Values of another type that still give a correct result, with reasons. */
const RIGHT: readonly (readonly [what: RegExp, reason: string])[] = [
  [
    /^@dsys\/(?:core|transport|raft)\b.*: 7 as (?:options|limits)\b/,
    '`commands.map(node.propose, node)` passes each index.',
  ],
  [/ClientSession\.command: \[\]/, 'An array of bytes is as good as a Uint8Array.'],
  [/ jsonReply: (?:\{\}|\[\]) as value/, 'Any object can be JSON.'],
  [/ intercept: {} as by\b/, 'All hooks are optional.'],
  [/\.addPrefix: {} as config\b/, 'Both the rule and n have defaults.'],
  [/ pbft: {} as context\b/, 'All fields of the context are optional.'],
  [/ (?:isLocalAddress|advertisedAddress): /, 'A non-string is not a local address, and is returned unchanged.'],
];
export const isRight = (what: string): boolean => RIGHT.some(([those]) => those.test(what));

const { signal } = new AbortController();
export const stateMachine = {
  apply: (entries: readonly unknown[]): Uint8Array[] => entries.map(() => new Uint8Array()),
  async *snapshot(): AsyncGenerator<Uint8Array> {},
  async restore(): Promise<void> {},
};
const transport = (): Transport.Transport => memoryNetwork().join('n1');
const clientTransport: Clients.ClientTransport = {
  isAuthenticated: false,
  request: async () => ({ type: 'unsent', reason: 'no node' }),
};

/** Valid values, by parameter type. */
export const PARTS: readonly (readonly [type: RegExp, value: unknown])[] = [
  [/^NodeId$/, 'n1'],
  [/^Transport$/, { maxFrameBytes: 1 << 20, receive: () => () => undefined }],
  [/^(?:RequestReply|Streams)Options$/, { boot: 1 }],
  [/^(?:Request|OpenStream)Options$/, { signal }],
  [/^StateMachine$/, stateMachine],
  [/^NodeForClients$/, { propose: () => undefined, read: () => undefined }],
  [/^Protocol</, raft({ cluster: 'c' })],
  [/^CoreOf</, { step: () => [] }],
  [/^Interception</, {}],
  [/^ProtocolUnderTest/, { protocol: raft({ cluster: 'c' }) }],
  [/^\(ref: Ref\) =>/, (ref: number) => ({ type: 'read', ref })],
  [/^Target$/, { voters: [{ id: 'n1', incarnation: 1, address: '' }], learners: [] }],
  [/^Storage$/, openMemory()],
  [/^PbftCluster$/, ledger],
  [/^Cluster$/, checkCluster(ledger)],
  [/^SigningKey$/, keys[0]],
  [
    /^Omit<Request|^Request$/,
    { client: 'c', timestamp: 1, operation: new Uint8Array(), signature: new Uint8Array(64) },
  ],
  [/^Pick<RecoveryResult/, { records: [], snapshot: { name: 's', index: 1 } }],
];

/** One shared node. It is the leader, so it validates arguments. */
let started: Promise<RaftNode> | undefined;
async function leader(): Promise<RaftNode> {
  const members = [{ id: 'n1' }];
  const electionTimeoutMs = { min: 10, max: 20 };
  const parts = { id: 'n1', transport: transport(), storage: openMemory(), stateMachine: withSessions(stateMachine) };
  const node = await RaftNode.bootstrap({ cluster: 'c', members, electionTimeoutMs, heartbeatMs: 2, ...parts });
  await new Promise<void>((resolve) => {
    node.on('role', ({ role }) => role === 'leader' && resolve());
  });
  return node;
}

/** One node of a store, for all calls. */
let alone: Promise<Quorum.QuorumNode> | undefined;
const storeOfOne = (): Quorum.QuorumNodeOptions => ({
  cluster: 'c',
  nodes: [{ id: 'n1' }],
  id: 'n1',
  transport: memoryNetwork().join('n1'),
  storage: openMemory(),
});

/**
 * Like `INSTANCES`. `Executor`, `RaftCore`, `RaftLog`, `FrameQueue` and `TransportStats` are omitted, because only
 * other packages call them.
 */
export const NODES: Readonly<Record<string, (exports: never) => unknown>> = {
  Client: ({ openClient }: typeof Clients) =>
    openClient({ nodes: { n1: '' }, transport: clientTransport, timeoutMs: 1 }),
  ClientSession: ({ ClientSession }: typeof Sessions) => new ClientSession(1),
  ManualClock: ({ ManualClock }: typeof Driver) => new ManualClock(),
  Driver: async () => ((await (started ??= leader())) as unknown as { driver: unknown }).driver,
  MemoryNetwork: ({ memoryNetwork }: typeof Transport) => memoryNetwork(),
  Multiplexer: ({ multiplex }: typeof Transport) => multiplex(transport()),
  RequestReply: ({ requestReply }: typeof Transport) => requestReply(transport(), { boot: 1 }),
  Streams: ({ streams }: typeof Transport) => streams(transport(), { boot: 1 }),
  LogNode: () => (started ??= leader()),
  ProtocolNode: () => (started ??= leader()),
  PublicKey: () => keys[0]!.publicKey,
  SigningKey: () => keys[0],
  PbftClient: ({ PbftClient }: typeof PbftClients) =>
    PbftClient.open({ cluster: ledger, key: keys[0]!, transport: memoryNetwork().join('c'), timeoutMs: 1 }),
  QuorumNode: ({ QuorumNode }: typeof Quorum) => (alone ??= QuorumNode.bootstrap(storeOfOne())),
  RaftNode: (_: typeof Raft) => (started ??= leader()),
};
