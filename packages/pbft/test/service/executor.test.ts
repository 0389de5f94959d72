import { ManualClock } from '@dsys/core/driver';
import { CallSlicer, decodeCallResult, encodeCall } from '@dsys/core/service/internal';
import { expect, test } from 'vitest';
import { defineService, pbftHandlersOf } from '../../src/service/replicated/definition.ts';
import { Executor } from '../../src/service/replicated/executor.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import { signedFormOf } from '../../src/service/replicated/signed-results.ts';
import { stateMachineOf } from '../../src/service/replicated/state-machine.ts';
import type { Accept } from '../../src/service/replicated/types.ts';

const NO_TAGS: unknown[] = [];
const recurse = (): number => 1 + recurse();
const definition = defineService({
  state: [] as unknown[],
  commands: {
    keep: (kept, value: unknown) => kept.push(value),
    keepConstant: (kept) => kept.push(NO_TAGS),
    parse: (_, text: string) => JSON.parse(text),
    fail() {
      throw Object.assign(new Error('sold out'), { code: 'sold-out' });
    },
    context() {
      return [this.caller, this.index, this.random()];
    },
    now() {
      return this.now;
    },
    recurse,
  },
  queries: { all: (kept) => kept, recurse },
});

const entry = (bytes: Uint8Array, client = 'alice') => ({ bytes, client, index: 7, timestamp: 1 });
const COMMAND_HEADER = [1, 1, 0, 0, 0, 0];
/** Skips the client's own checks. */
const command = (name: string, ...args: unknown[]) => Uint8Array.of(...COMMAND_HEADER, ...encodeCall(name, args));
const nested = (depth: number, wrap = (inner: unknown): unknown => [inner]): unknown =>
  depth === 0 ? null : wrap(nested(depth - 1, wrap));
const REFUSAL = '026772656675736564';

function member(accept: Accept = () => true, slicer?: CallSlicer) {
  const executor = new Executor({ handlers: pbftHandlersOf(definition), accept, clusterName: 'test' });
  const run = (bytes: Uint8Array, client?: string) => executor.execute(entry(bytes, client));
  return { run, machine: stateMachineOf(executor, slicer), state: () => executor.runner.state };
}

async function bytesOf(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const all: Uint8Array[] = [];
  for await (const chunk of chunks) all.push(chunk);
  return Buffer.concat(all);
}

test('operations, results and snapshots keep their released bytes', async () => {
  const { run, machine } = member();
  expect(encodeOperation('commands', 'keep', [5], [], 0xa1b2c3d4).toHex()).toBe('0101a1b2c3d40282646b65657005');
  expect(encodeOperation('queries', 'all', []).toHex()).toBe('010200000000028163616c6c');
  expect(run(command('keep', 5)).toHex()).toBe('0001');
  expect((await bytesOf(machine.snapshot())).toHex()).toBe('8105');
  expect(decodeCallResult('context', run(command('context')))).toEqual(['alice', 7, 0.9461164906740549]);
  expect(() => decodeCallResult('now', run(command('now')))).toThrow(
    'this.now is not available, because PBFT has no agreed clock. Pass the time as an argument.',
  );
});

test('malformed bytes get the fixed refusal, and change nothing', () => {
  const { run, state } = member();
  const valid = command('keep', { a: [1, 'two'] });
  const malformed = [
    ...Array.from(valid, (_, length) => valid.subarray(0, length)),
    Uint8Array.of(...valid, 0),
    valid.with(0, 2),
    valid.with(1, 0),
    valid.with(1, 2),
    valid.with(6, 5),
    Uint8Array.of(...COMMAND_HEADER, ...encodeCall('keep', [], 2)),
    Uint8Array.of(...COMMAND_HEADER, 2, 0x9a, 0xff, 0xff, 0xff, 0xff),
  ];
  for (const bytes of malformed) expect(run(bytes).toHex(), bytes.toHex()).toBe(REFUSAL);
  expect(state()).toEqual([]);
});

test('arguments that are not trees of at most 32 levels are refused', () => {
  const { run } = member();
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const wraps: ((inner: unknown) => unknown)[] = [
    (inner) => [inner],
    (inner) => ({ inner }),
    (inner) => new Set([inner]),
    (inner) => new Map([[inner, 1]]),
    (inner) => new Map([[1, inner]]),
  ];
  for (const args of [[cycle], [NO_TAGS, NO_TAGS], ...wraps.map((wrap) => [nested(33, wrap)])]) {
    expect(run(command('keep', ...args)).toHex()).toBe(REFUSAL);
    expect(() => encodeOperation('commands', 'keep', args)).toThrow('at most 32 levels');
  }
  for (const wrap of wraps) expect(run(command('keep', nested(32, wrap), 1, 1, null)).toHex()).not.toBe(REFUSAL);
});

test('a call runs only if accept returns true, and is otherwise like an unknown one', () => {
  const verdicts: Record<string, () => unknown> = { alice: () => true, bob: () => false, carol: () => 'yes' };
  const { run, state } = member(
    (caller, name, [value]) => (name === 'keep' && value === 1 && verdicts[caller]!()) as boolean,
  );
  for (const client of ['bob', 'carol', 'throws']) expect(run(command('keep', 1), client).toHex()).toBe(REFUSAL);
  expect(run(command('keep', 2)).toHex()).toBe(REFUSAL);
  expect(run(encodeOperation('queries', 'all', [])).toHex()).toBe(REFUSAL);
  expect(member().run(command('constructor')).toHex()).toBe(REFUSAL);
  run(command('keep', 1));
  expect(state()).toEqual([1]);
});

test('at version 3, a signed result omits the message of a built-in error, and keeps that of any other', () => {
  const causeOf = (bytes: Uint8Array) => {
    try {
      return decodeCallResult('', signedFormOf(member().run(bytes), 3));
    } catch (error) {
      return (error as Error).cause;
    }
  };
  expect(causeOf(command('parse', '{x'))).toEqual({ name: 'SyntaxError', message: '', code: null });
  expect(causeOf(encodeOperation('queries', 'recurse', []))).toEqual({ name: 'RangeError', message: '', code: null });
  expect(causeOf(command('fail'))).toEqual({ name: 'Error', message: 'sold out', code: 'sold-out' });
  expect(causeOf(command('parse', '["TypeError"]'))).toEqual(['TypeError']);
});

test('a stack overflow in a command or in accept stops the member, because others may not have one', () => {
  expect(() => member().run(command('recurse'))).toThrow(RangeError);
  expect(() => member(() => recurse() > 0).run(command('keep'))).toThrow(RangeError);
});

test('a restarted member takes the same next checkpoint as one that kept running', async () => {
  const [running, restarted] = [member(), member()];
  running.run(command('keepConstant'));
  await restarted.machine.restore(running.machine.snapshot());
  for (const { run } of [running, restarted]) run(command('keepConstant'));
  expect(await bytesOf(restarted.machine.snapshot())).toEqual(await bytesOf(running.machine.snapshot()));
});

test('entries and restores wait for the checkpoints in progress', async () => {
  const { machine, state } = member();
  const checkpoints = [bytesOf(machine.snapshot()), bytesOf(machine.snapshot())];
  await machine.apply([entry(command('keep', 1))]);
  expect((await Promise.all(checkpoints)).map((bytes) => bytes.toHex())).toEqual(['80', '80']);
  expect(state()).toEqual([1]);
  async function* other() {
    yield Uint8Array.of(0x81, 2);
  }
  await Promise.all([bytesOf(machine.snapshot()), machine.restore(other())]);
  expect(state()).toEqual([2]);
});

test('entries wait for a restore that follows a checkpoint, and are applied at once afterwards', async () => {
  const { machine, state } = member();
  let arrive = (_: Uint8Array): void => undefined;
  const chunk = new Promise<Uint8Array>((resolve) => (arrive = resolve));
  async function* slow() {
    yield await chunk;
  }
  const [checkpoint, restored] = [bytesOf(machine.snapshot()), machine.restore(slow())];
  await checkpoint;
  const applied = machine.apply([entry(command('keep', 3))]);
  arrive(Uint8Array.of(0x81, 2));
  await Promise.all([restored, applied]);
  expect(state()).toEqual([2, 3]);
  expect(machine.apply([])).toEqual([]);
});

test.each([
  [{ stateVersion: 2 }, /stateVersion.*no migrations/],
  [{ previous: definition, migrate: () => [] }, /migrate.*no migrations/],
  [{ discards: {} }, /discards.*no migrations/],
  [{ commands: { add: [() => 1, () => 2] } }, /commands\.add.*no versions/],
  [{ queries: { get: { signature: 2, run: () => 1 } } }, /queries\.get.*signatures/],
])('a definition with an unsupported feature is refused by name (%#)', (feature, message) => {
  expect(() => pbftHandlersOf({ ...definition, ...feature })).toThrow(message);
});

test('slow calls yield between entries, with the same results and checkpoint as without a pause', async () => {
  const clock = new ManualClock();
  const acceptSlowly = () => {
    clock.stall(3);
    return true;
  };
  const [slow, fast] = [member(acceptSlowly, new CallSlicer(clock)), member()];
  const entries = Array.from({ length: 10 }, (_, i) => entry(command('keep', i)));

  const results = slow.machine.apply(entries);
  const checkpoint = bytesOf(slow.machine.snapshot());
  expect(slow.state()).toHaveLength(4);

  await clock.settle();
  expect(await results).toEqual(fast.machine.apply(entries));
  expect(await checkpoint).toEqual(await bytesOf(fast.machine.snapshot()));
});
