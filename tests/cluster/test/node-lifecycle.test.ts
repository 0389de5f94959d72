/** Behaviour that all node classes share: the first start, the admin API's token, and a state machine that throws. */
import { ManualClock, systemClock } from '@dsys/core/driver';
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory, type Storage } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { CASES, log, machineOf, members } from './node-classes.ts';

describe.each(CASES)('%s', (name, Node, admin, options) => {
  const start = (storage: Storage, more: object = {}, how = name.split('.')[1] as 'bootstrap' | 'join' | 'restart') =>
    Node[how]({ ...options, id: 'n1', transport: memoryNetwork().join('n1'), storage, ...more } as never);

  test.each([{}, { clock: systemClock() }])(
    'resolves only once its first write is durable, with the options %j',
    async (more) => {
      const storage = openMemory();
      const node = await start(storage, more);
      storage.crash();
      await node.close();
      const reopened = openMemory(storage.disk);
      expect(storage.disk.inspect()).not.toEqual([]);
      // A Raft node that no leader has contacted yet repeats `join`.
      const restarted = await start(reopened, {}, name === 'RaftNode.join' ? 'join' : 'restart');
      expect(restarted.status().boot).toBe(2);
      await restarted.close();
    },
  );

  test('rejects if the write fails, or if it hangs and the signal aborts', async () => {
    const failing = openMemory();
    failing.disk.failNextFlush();
    await expect(start(failing)).rejects.toMatchObject({ code: 'log-failed' });
    const controller = new AbortController();
    const flushTakes = () => new Promise<void>(() => controller.abort(new Error('too slow')));
    await expect(start(openMemory(new MemoryDisk(), { flushTakes }), { signal: controller.signal })).rejects.toThrow(
      'too slow',
    );
  });

  test('does not wait for a disk that runs on a manual clock', async () => {
    const clock = new ManualClock();
    const flushTakes = () => new Promise<void>((resolve) => clock.wakeAfter(5, resolve));
    const node = await start(openMemory(new MemoryDisk(), { flushTakes }), { clock });
    expect(node.status().state).toBe('running');
    await node.close({ abandon: true });
  });

  test('passes the token to the admin API', async () => {
    const node = await start(openMemory());
    const token = '0123456789abcdef';
    const handler = admin.operatorHandler(node, { token });
    const get = async (headers = {}) => (await handler(new Request('http://localhost/status', { headers }))).status;
    expect([await get(), await get({ authorization: `Bearer ${token}` })]).toEqual([401, 200]);
    expect(() => admin.operatorListener(node, { token: 'short' })).toThrow(/token/);
    await node.close();
  });
});

describe.each([
  ['RaftNode', RaftNode],
  ['MultiPaxosNode', MultiPaxosNode as unknown as typeof RaftNode],
])('%s', (_, Node) => {
  test('emits no event before the caller of bootstrap can subscribe, however slow the disk is', async () => {
    const flushTakes = async () => {
      for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
    };
    const storage = openMemory(new MemoryDisk(), { flushTakes });
    const node = await Node.bootstrap({ ...log, members, id: 'n1', transport: memoryNetwork().join('n1'), storage });
    expect(node.status().role).not.toBe('leader');
    await new Promise((resolve) => node.on('role', ({ role }) => role === 'leader' && resolve(role)));
    await node.close();
  });

  test('a command that makes apply throw stops the cluster, until the nodes restart with a state machine that rejects it', async () => {
    const ids = ['n1', 'n2', 'n3'];
    const disks = ids.map(() => new MemoryDisk());
    const clock = new ManualClock();
    const [POISON, REJECTED] = [13, Uint8Array.of(255)];
    const until = async (isDone: () => boolean) => {
      for (; !isDone(); clock.advance(20)) await clock.settle();
    };
    const startAll = async (how: 'bootstrap' | 'restart', onPoison: () => Uint8Array) => {
      const network = memoryNetwork();
      const applied = ids.map((): number[] => []);
      const failures: string[] = [];
      const nodes = await Promise.all(
        ids.map(async (id, i) => {
          const node = await Node[how]({
            cluster: 'c',
            id,
            members: ids.map((each) => ({ id: each })),
            transport: network.join(id),
            storage: openMemory(disks[i]),
            clock,
            stateMachine: machineOf(({ bytes }) => {
              if (bytes[0] === POISON) return onPoison();
              applied[i]!.push(...bytes);
              return bytes;
            }),
          });
          node.on('failed', ({ part }) => failures.push(part));
          return node;
        }),
      );
      const propose = async (byte: number) => {
        const leader = () => nodes.find((node) => node.status().role === 'leader');
        await until(() => leader() !== undefined);
        let outcome = '';
        void leader()!
          .propose(Uint8Array.of(byte))
          .then((result) => (outcome = result.outcome));
        await until(() => outcome !== '');
        return outcome;
      };
      return { applied, failures, propose, close: () => Promise.all(nodes.map((node) => node.close())) };
    };
    const throws = (): never => {
      throw new Error('invalid command');
    };

    const first = await startAll('bootstrap', throws);
    expect([await first.propose(1), await first.propose(POISON)]).toEqual(['applied', 'unknown']);
    // Each new leader commits the entry and stops, until too few nodes are left for an election.
    await until(() => first.failures.length >= 2);
    expect(new Set(first.failures)).toEqual(new Set(['state-machine']));
    await first.close();

    const second = await startAll('restart', throws);
    await until(() => second.failures.length >= 2);
    await second.close();

    const fixed = await startAll('restart', () => REJECTED);
    expect(await fixed.propose(2)).toBe('applied');
    await until(() => fixed.applied.every((bytes) => bytes.length === 2));
    expect([fixed.applied, fixed.failures]).toEqual([ids.map(() => [1, 2]), []]);
    await fixed.close();
  });
});
