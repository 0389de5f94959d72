import * as core from '@dsys/core';
import {
  type ClientOptions,
  decodeReply,
  doorOf,
  encodeQuestion,
  encodeReply,
  type Line,
  lineOver,
  openClient,
  rpcTransport,
} from '@dsys/core/clients';
import {
  AlreadyBegun,
  AlreadyInitialized,
  beginLog,
  Driver,
  ManualClock,
  NotBegun,
  NotInitialized,
} from '@dsys/core/driver';
import { memoryNetwork, type Transport, type TransportWarning } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { afterEach, expect, test, vi } from 'vitest';

type Types = { options: object; message: never; writes: never; answer: never; event: never; input: never };
const protocolWith = (members: object = {}): core.Protocol<Types> => ({
  name: 'idle',
  recover: () => ({
    core: {
      step: () => [],
      deadline: () => null,
      clone() {
        return this;
      },
      fingerprint: () => '',
      ...members,
    },
    outputs: [],
  }),
  encodeMessage: () => new Uint8Array(0),
  decodeMessage: () => undefined as never,
  encodeRecords: () => [],
  fingerprintMessage: () => '',
  fingerprintRecords: () => '',
});
const parts = (transport: Transport = memoryNetwork().join('n1')) => ({
  id: 'n1',
  transport,
  clock: new ManualClock(),
});
const nodes = { n1: 'http://n1/' };
const bytes = Uint8Array.of(1, 2);
const calls = { request: async () => encodeReply({ type: 'answered', bytes }) };

afterEach(() => void vi.restoreAllMocks());

test('renamed error classes keep their identity, name and code', () => {
  expect([core.OtherLog, AlreadyBegun, NotBegun]).toEqual([core.WrongProtocolLog, AlreadyInitialized, NotInitialized]);
  expect(new AlreadyInitialized('n1', 'Node')).toMatchObject({ name: 'AlreadyBegun', code: 'already-begun' });
  expect(new NotInitialized('n1', 'Node')).toMatchObject({ name: 'NotBegun', code: 'not-begun' });
});

test('beginLog maps hasBegun, face and errors', async () => {
  class Custom extends AlreadyBegun {}
  const stateMachine = { apply: () => [], snapshot: vi.fn(), restore: vi.fn() };
  const errors = { AlreadyBegun: Custom, NotBegun };
  const started = beginLog(
    { ...parts(), storage: openMemory(), stateMachine },
    { how: 'bootstrap', protocol: protocolWith(), options: {}, hasBegun: () => true, face: 'OldNode', errors },
  );
  await expect(started).rejects.toThrow(Custom);
  await expect(started).rejects.toThrow('OldNode.restart');
});

test.each([
  ['troubles', 'trouble'],
  ['warnings', 'warning'],
])('a custom transport with only %s() feeds both events and both status fields', async (method, event) => {
  const warning = { kind: 'unreachable', peer: 'n2', detail: 'no route' } as TransportWarning;
  const listeners = new Map<string, (warning: TransportWarning) => void>();
  const transport = {
    self: 'n1',
    maxFrameBytes: 1 << 20,
    send: () => 'queued',
    receive: () => () => undefined,
    close: async () => undefined,
    [method]: () => (listeners.has('active') ? [warning] : []),
    on: (name: string, listener: never) => void listeners.set(name, listener),
  };
  const given = parts(transport as never);
  const driver = await Driver.start({ ...given, protocol: protocolWith(), options: {} });
  const seen: string[] = [];
  for (const name of ['warning', 'trouble'] as const) driver.on(name, ({ peer }) => seen.push(`${name} ${peer}`));
  listeners.set('active', vi.fn());
  listeners.get(event)!(warning);
  expect(driver.status()).toMatchObject({ warnings: [warning], troubles: [warning] });
  await driver.room();
  await driver.close();
  expect(seen).toEqual(['warning n2', 'trouble n2']);
});

test.each([
  [['applyBacklog'], 1],
  [['heldBack'], 2],
  [['applyBacklog', 'heldBack'], 2],
])('a core with %j reports its backlog as lag', (names, entries) => {
  const members = Object.fromEntries(
    names.map((name) => [name, () => ({ entries: name === 'heldBack' ? 2 : 1, bytes: 0 })]),
  );
  const protocol = protocolWith(members);
  const recovered = protocol.recover({}, {} as never, [], 0);
  const executor = new core.Executor({
    protocol,
    core: recovered.core,
    host: new Proxy({}, { get: () => vi.fn() }) as never,
    nextPosition: 1,
  });
  expect(executor.lag.entries).toBe(entries);
});

test('a client accepts a Line under either option name, and calls an overridden ask', async () => {
  const ask = vi.fn(lineOver(calls).ask);
  const choices: Partial<ClientOptions>[] = [
    { line: { ...lineOver(calls), ask } },
    { transport: { isAuthenticated: false, ask } },
    { transport: rpcTransport(calls) },
  ];
  for (const choice of choices) {
    const client = openClient({ nodes, clock: new ManualClock(), ...choice });
    expect(await client.read(bytes)).toEqual({ outcome: 'answered', answer: bytes });
    client.close();
  }
  expect(ask).toHaveBeenCalledTimes(2);
  expect(() => openClient({ nodes, transport: calls as never })).toThrow('rpcTransport');
});

test('tryMs and patienceMs set the timeouts, and errors name the option as written', async () => {
  const clock = new ManualClock();
  const wakeAfter = vi.spyOn(clock, 'wakeAfter');
  const line: Line = lineOver(calls);
  await openClient({ nodes, line, clock, tryMs: 70, patienceMs: 30 }).read(bytes);
  expect(wakeAfter.mock.calls.map(([ms]) => ms)).toEqual([70, 30]);
  for (const option of ['tryMs', 'timeoutMs', 'patienceMs', 'attemptTimeoutMs'])
    expect(() => openClient({ nodes, [option]: 0 })).toThrow(expect.objectContaining({ option }));
  expect(() => openClient({ nodes, tryMs: 1, timeoutMs: 2 })).toThrow(RangeError);
});

test('questionBytes limits the request size', async () => {
  const door = doorOf({ propose: vi.fn(), read: vi.fn() }, { questionBytes: 1 });
  const reply = await door(encodeQuestion({ type: 'propose', bytes }), { signal: new AbortController().signal });
  expect(decodeReply(reply)).toMatchObject({ type: 'refused', reason: expect.stringContaining('at most 1 bytes') });
});

test('an unknown option warns with the nearest name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  openClient({ nodes, clock: new ManualClock(), timeout: 5 } as ClientOptions).close();
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Did you mean "timeoutMs"?')]]);
});
