/** `LogNode` over a minimal single-node log. `tests/fixed-leader` tests it with a complete protocol. */
import {
  AlreadyInitialized,
  LogNode,
  ManualClock,
  NotInitialized,
  ProtocolNode,
  type StartOptions,
  startDriver,
  startLogDriver,
} from '@dsys/core/driver';
import { ClientSession, withSessions } from '@dsys/core/sessions';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type KeeperTypes, keeper } from './keeper.ts';
import { bytes } from './puppet.ts';

const stateMachine = {
  apply: (entries: readonly { index: number }[]) => entries.map(({ index }) => bytes(`${index}`)),
  async *snapshot() {},
  async restore() {},
};

async function begin(how: StartOptions<KeeperTypes>['how'], disk: MemoryDisk, given: object = {}) {
  const clock = new ManualClock();
  const parts = { id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory(disk), clock, stateMachine };
  const isInitialized: StartOptions<KeeperTypes>['isInitialized'] = (core) => !core.fingerprint(0).startsWith('[0,');
  const beginning = {
    how,
    protocol: keeper,
    options: { fault: 'none' },
    className: 'KeeperNode',
    isInitialized,
  } as const;
  const driver = await startLogDriver<KeeperTypes>({ ...parts, ...given }, beginning).catch(async (error: unknown) => {
    await parts.storage.close(); // The caller still owns storage that was rejected.
    throw error;
  });
  const { stateMachine: used } = { ...parts, ...given };
  return { clock, node: new LogNode<KeeperTypes>({ driver, events: [], stateMachine: used }) };
}

test('storage can be initialized only once, and restart requires initialized storage', async () => {
  const disk = new MemoryDisk();
  await expect(begin('restart', disk)).rejects.toThrow(NotInitialized);
  const { node, clock } = await begin('bootstrap', disk);
  const applied = node.propose(bytes('a'));
  await clock.settle();
  expect(await applied).toEqual({ outcome: 'applied', index: 1, answer: bytes('1') });
  await node.close();
  for (const how of ['bootstrap', 'join'] as const) {
    const refused = await begin(how, disk).catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(AlreadyInitialized);
    expect(refused).toMatchObject({
      name: 'AlreadyBegun',
      code: 'already-begun',
      message: expect.stringContaining('KeeperNode.restart'),
    });
  }
  await (await begin('restart', disk)).node.close();
});

test('an event that the node renames is unknown under the type of the core', async () => {
  const { node } = await begin('bootstrap', new MemoryDisk());
  const renamedEvents = { liar: { name: 'equivocation' } };
  const renaming = new ProtocolNode({ driver: node.driver, events: ['liar'], renamedEvents });
  renaming.on('equivocation', () => undefined);
  expect(() => renaming.on('liar', () => undefined)).toThrow(/one of equivocation, failed/);
  await node.close();
});

test('an oversized command returns too-large, and a malformed session command throws', async () => {
  const { node } = await begin('bootstrap', new MemoryDisk(), { commandBytes: 5 });
  expect(await node.propose(bytes('123456'))).toEqual({ outcome: 'too-large', commandBytes: 5 });
  await expect(node.openSession()).rejects.toThrow(/withSessions/);
  expect(() => node.on('role' as never, () => undefined)).toThrow(/failed, closing, disk, rejected, warning/);
  expect(() => node.on('failed', 'log it' as never)).toThrow(/listener must be a function/);
  await node.close();
  const sessions = await begin('bootstrap', new MemoryDisk(), { stateMachine: withSessions(stateMachine) });
  const refused = expect(sessions.node.propose(Uint8Array.of(0xe4, 0x73, 0x73, 1))).rejects;
  const isRefused = refused.toMatchObject({ option: 'command' });
  await sessions.clock.settle();
  await isRefused;
  await sessions.node.close();
});

test('a session that another client also uses is expired, and a finished command is acknowledged even in a resumed session', async () => {
  const timed = withSessions(stateMachine);
  const apply = (entries) => timed.apply(entries.map((entry) => ({ ...entry, timeMs: 0 })));
  const { node, clock } = await begin('bootstrap', new MemoryDisk(), { stateMachine: { ...timed, apply } });
  const settled = async (asked) => {
    await clock.settle();
    return asked;
  };
  const { session } = await settled(node.openSession());
  const propose = async (command, by) => (await settled(node.propose(command.bytes, { session: by }))).outcome;
  const first = session.command(bytes('a'));
  expect(await propose(first, session)).toBe('applied');
  expect(await propose(session.command(bytes('b')), session)).toBe('applied');
  expect(await propose(first, session)).toBe('acknowledged');
  const resumed = new ClientSession(session.session);
  expect(await propose(resumed.command(bytes('a')), resumed)).toBe('acknowledged');
  const other = new ClientSession(session.session, { firstSequence: session.firstUnanswered + 1000 });
  expect(await propose(other.command(bytes('c')), other)).toBe('applied');
  expect(await propose(session.command(bytes('d')), session)).toBe('session-expired');
  await node.close();
});

test.each([
  ['lower', [0.25, 0.5], { outcome: 'session-expired' }],
  ['higher', [0.5, 0.25], { outcome: 'applied', answer: bytes('3') }],
])("a session with %s numbers that outlives its log never gets another client's result", async (_, draws, result) => {
  const random = vi.spyOn(Math, 'random');
  onTestFinished(() => random.mockRestore());
  async function openOnNewLog(draw: number) {
    const timed = withSessions(stateMachine);
    const apply = (entries) => timed.apply(entries.map((entry) => ({ ...entry, timeMs: 0 })));
    const { node, clock } = await begin('bootstrap', new MemoryDisk(), { stateMachine: { ...timed, apply } });
    onTestFinished(() => node.close());
    const settled = (asked) => clock.settle().then(() => asked);
    random.mockReturnValue(draw);
    const { session } = await settled(node.openSession());
    return { session, propose: (by) => settled(node.propose(by.command(bytes('a')).bytes, { session: by })) };
  }

  const old = await openOnNewLog(draws[0]);
  const { session, propose } = await openOnNewLog(draws[1]);
  expect(session.session).toBe(old.session.session);
  expect(await propose(session)).toMatchObject({ outcome: 'applied', answer: bytes('2') });
  expect(await propose(old.session)).toMatchObject(result);
});

test.each([0, 1.5, 2 ** 52 + 1, '7'])('a session rejects %s as its first sequence number', (firstSequence) => {
  expect(() => new ClientSession(1, { firstSequence })).toThrow(/firstSequence/);
});

test('bootstrap waits for all initial writes, even if they need several flushes', async () => {
  const core = { step: () => [], deadline: () => null, fingerprint: () => '' };
  const outputs = [true, false, true].map((essential, i) => ({
    type: 'persist',
    id: i + 1,
    essential,
    writes: [bytes('a')],
  }));
  const protocol = { ...keeper, recover: () => ({ core, outputs }), encodeRecords: (writes) => writes };
  const parts = { id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory() };
  const start = { how: 'bootstrap', protocol, options: {}, className: 'Node', isInitialized: () => false };
  const driver = await startDriver(parts, start as never);
  expect(driver.status().storage).toMatchObject({ flushes: 3, durablePosition: 3 });
  await driver.close();
});
