import * as paxos from '@dsys/paxos/service-testing';
import * as pbft from '@dsys/pbft/service-testing';
import * as quorum from '@dsys/quorum/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { drain, inBatches, type Row, type SetUp, times } from '../row.ts';

const COUNTER = {
  state: { count: 0 },
  commands: { add: (state: { count: number }): number => ++state.count },
  log: (): void => {},
};

/** Opens a quorum store with `n` keys under `many/`, and ten under `few/`. */
const withQuorumStore =
  (call: 'put' | 'list'): SetUp =>
  async (n, clock) => {
    const cluster = await quorum.testCluster({
      clock,
      prefixes: { 'many/': 'last-write-wins', 'few/': 'last-write-wins' },
    });
    const db = cluster.member('n1');
    await inBatches(n, 200, (i) => db.put(`many/${i}`, i));
    await inBatches(10, 10, (i) => db.put(`few/${i}`, i));
    const run = call === 'put' ? () => db.put('few/0', 0) : () => drain(db.list({ prefix: 'few/' }));
    return { run, close: () => cluster.close() };
  };

export const REPLICATION_ROWS: readonly Row[] = [
  {
    operation: 'wal: append in memory',
    quantity: 'earlier records',
    n: 10_000,
    expected: 'flat',
    async setUp(n) {
      const log = await openMemory();
      const record = new Uint8Array(16);
      await drain(log.load());
      await log.append(times(n, () => record));

      // Old records are dropped, so that the log keeps its size.
      const run = async (): Promise<void> => {
        const { last } = await log.append([record]);
        if (last % n === 0) await log.compact(last - n, []);
      };
      return { run, close: () => log.close() };
    },
  },
  {
    operation: 'transport: send in memory',
    quantity: 'other nodes',
    n: 10,
    expected: 'flat',
    setUp(n) {
      const network = memoryNetwork();
      const [sender, receiver] = times(n + 2, (i) => network.join(`n${i}`));
      let onFrame = (): void => {};
      receiver!.receive(() => onFrame());
      const run = (): Promise<void> =>
        new Promise((resolve) => {
          onFrame = resolve;
          sender!.send('n1', Uint8Array.of(1));
        });
      return { run };
    },
  },
  {
    operation: 'raft: call',
    quantity: 'other clients',
    n: 50,
    expected: 'flat',
    async setUp(n, clock) {
      const cluster = await raft.testCluster({ ...COUNTER, clock });
      await inBatches(n, 50, async () => (await cluster.connect()).call.add());
      const client = await cluster.connect();
      return { run: () => client.call.add(), close: () => cluster.close() };
    },
  },
  {
    operation: 'paxos: call',
    quantity: 'earlier calls',
    n: 2_000,
    expected: 'flat',
    async setUp(n, clock) {
      const cluster = await paxos.testCluster({ ...COUNTER, clock });
      const member = cluster.member('n1');
      await inBatches(n, 100, () => member.call.add());
      return { run: () => member.call.add(), close: () => cluster.close() };
    },
  },
  {
    operation: 'pbft: call',
    quantity: 'other clients',
    n: 10,
    expected: 'flat',
    async setUp(n, clock) {
      const cluster = await pbft.testCluster({ ...COUNTER, accept: () => true, clock });
      await inBatches(n, 10, async () => (await cluster.connect()).call.add());
      const client = await cluster.connect();
      return { run: () => client.call.add(), close: () => cluster.close() };
    },
  },
  { operation: 'quorum: put', quantity: 'keys', n: 2_000, expected: 'flat', setUp: withQuorumStore('put') },
  {
    operation: 'quorum: list ten keys by prefix',
    quantity: 'other keys',
    n: 2_000,
    expected: 'linear',
    accepted: 'Keys are placed by their hash, so no node has them in order.',
    setUp: withQuorumStore('list'),
  },
];
