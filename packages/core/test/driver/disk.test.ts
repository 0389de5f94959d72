import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { bytes, failuresOf, logged, type PuppetTypes, type Stage, settled, stage, text, uncaught } from './puppet.ts';

const perform = async ({ driver, clock }: Stage, outputs: Extract<PuppetTypes['input'], { type: 'do' }>['outputs']) => {
  driver.tell({ type: 'do', outputs });
  await clock.settle();
};

describe('a full disk', () => {
  test('reports the rejected persist to the core, and emits disk events when it fills up and recovers', async () => {
    const one = await stage();
    const told: unknown[] = [];
    one.driver.on('disk', (event) => told.push(event.state));
    one.disk.setFull(true);
    await perform(one, [
      { type: 'persist', id: 1, writes: ['x'] },
      { type: 'persist', id: 2, writes: ['y'] },
    ]);
    expect(one.puppet.seen).toEqual(['do', 'refused 1']);
    expect(one.driver.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'disk-full' }] });
    await perform(one, [{ type: 'persist', id: 3, writes: ['vote'], essential: true }]);
    expect(one.puppet.seen.at(-1)).toBe('persisted 3');
    one.disk.setFull(false);
    await perform(one, [{ type: 'persist', id: 4, writes: ['x'] }]);
    expect(one.disk.inspect().map((record) => text(record.bytes))).toEqual(['vote', 'x']);
    expect(told).toEqual(['full', 'ok']);
    expect(one.driver.status()).toMatchObject({ state: 'running', counts: { flushes: 2, refusedFlushes: 1 } });
  });
});

describe('a disk failure', () => {
  test('stops the node: requests resolve with unknown, and nothing is acknowledged, sent or retried', async () => {
    const one = await stage({ arrange: (puppet) => (puppet.wakeAt = 9000) });
    const { puppet, clock, driver, disk, storage, network } = one;
    const b = network.join('b');
    const got: string[] = [];
    b.receive((_from, frame) => got.push(text(frame)));
    const play = logged();
    puppet.play = (input, now) =>
      input.type === 'persisted' ? [{ type: 'send', to: 'b', message: 'ack' }, ...play(input, now)] : play(input, now);
    const failures = failuresOf(one);
    disk.failNextFlush();
    let appends = 0;
    const { append } = storage;
    storage.append = (...given) => {
      appends++;
      return append.apply(storage, given);
    };
    const answers = [driver.propose(bytes('x')), driver.ask((ref) => ({ type: 'read', ref }))];
    expect(await settled(clock, answers)).toEqual([{ outcome: 'unknown' }, { outcome: 'unknown' }]);
    expect(failures).toHaveLength(1);
    const error = failures[0]!;
    expect(clock.pending).toEqual({ wakers: 0, turns: 0 });
    expect(error).toMatchObject({ code: 'node-failed', node: 'a', part: 'storage', cause: { code: 'log-failed' } });
    expect(error.message).toMatch(/^node a has stopped, its storage failed permanently: .*Restart the node/);
    expect(error.inputs.map(({ input }) => input.type)).toEqual(['propose', 'read']);
    await expect(driver.propose(bytes('y'))).rejects.toBe(error);
    clock.advance(10_000);
    await clock.settle();
    network.deliver();
    expect(got).toEqual([]);
    expect(puppet.seen).toEqual(['propose x', 'read']);
    expect(appends).toBe(1);
    expect(clock.pending).toEqual({ wakers: 0, turns: 0 });
    expect(network.ids).toEqual(['b']);
    expect(driver.health()).toMatchObject({ live: false, reasons: [{ code: 'failed' }] });
    await driver.close();
    expect(driver.status().state).toBe('failed');
  });

  test('stops a node that is only receiving a snapshot, and so appends nothing', async () => {
    const one = await stage();
    const failures = failuresOf(one);
    one.disk.failNextFlush();
    await perform(one, [{ type: 'writeSnapshot', name: 's1', offset: 0, bytes: bytes('x'), isLast: true }]);
    expect(failures).toMatchObject([{ part: 'storage', cause: { code: 'log-failed' } }]);
  });

  test('is thrown if there is no listener', async () => {
    const one = await stage();
    one.disk.failNextFlush();
    const thrown = await uncaught(() => perform(one, [{ type: 'persist', id: 1, writes: ['x'] }]));
    expect(thrown).toMatchObject([{ code: 'node-failed', part: 'storage' }]);
  });

  test('is attributed to the core if a record exceeds the storage limit', async () => {
    const storage = openMemory(new MemoryDisk({ maxRecordBytes: 100 }));
    const one = await stage({ storage });
    const failures = failuresOf(one);
    await perform(one, [{ type: 'persist', id: 1, writes: ['x'.repeat(101)] }]);
    expect(failures).toMatchObject([{ part: 'core', cause: { code: 'record-too-large' } }]);
  });
});

test('closing the storage of a running node stops the node', async () => {
  const one = await stage();
  const failures = failuresOf(one);
  await one.storage.close();
  await perform(one, [{ type: 'persist', id: 1, writes: ['x'] }]);
  expect(failures).toMatchObject([{ part: 'storage', cause: { code: 'log-closed' } }]);
});

test('health reports failed storage before the next flush', async () => {
  const one = await stage();
  one.disk.failNextFlush();
  await expect(one.storage.append([bytes('somebody else’s')])).rejects.toMatchObject({ code: 'log-failed' });
  expect(one.driver.status()).toMatchObject({ state: 'running', storage: { state: 'failed' } });
  expect(one.driver.health()).toMatchObject({ live: false, ready: false, reasons: [{ code: 'failed' }] });
});

test('a hung disk makes the node first not ready and then not live, while stepping continues', async () => {
  const one = await stage();
  one.storage.hang();
  await perform(one, [{ type: 'persist', id: 1, writes: ['x'] }]);
  one.clock.advance(999);
  expect(one.driver.health()).toEqual({ live: true, ready: true, reasons: [], warnings: [] });
  one.clock.advance(1);
  expect(one.driver.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'disk-slow' }] });
  expect(one.driver.status().flushingMs).toBe(1000);
  one.clock.advance(29_000);
  expect(one.driver.health()).toMatchObject({
    live: false,
    reasons: [{ code: 'disk-hangs', detail: 'a flush has taken 30000 ms so far' }],
  });
  await perform(one, []);
  expect(one.puppet.seen).toEqual(['do', 'do']);
  one.storage.unhang();
  await one.clock.settle();
  expect(one.puppet.seen.at(-1)).toBe('persisted 1');
  expect(one.driver.health().ready).toBe(true);
});

test('storage that reports wrong positions stops the node with a descriptive error', async () => {
  const storage = openMemory();
  const { append } = storage;
  storage.append = async (records) => {
    const { first, last } = await append.call(storage, records);
    return { first: first + 1, last: last + 1 };
  };
  const one = await stage({ storage });
  one.puppet.play = logged();
  const failures = failuresOf(one);
  expect(await settled(one.clock, [one.driver.propose(bytes('x'))])).toEqual([{ outcome: 'unknown' }]);
  const error = failures[0]!;
  expect(error).toMatchObject({ part: 'storage', cause: { code: 'storage-out-of-order' } });
  expect(error.message).toContain('the storage put records at 2..2 that belong at 1..1');
  expect(error.inputs.at(-1)).toEqual({ now: 1000, input: { type: 'persisted', id: 1, position: 2 } });
});

test('only one flush is in flight, and a compaction gets its own flush', async () => {
  const one = await stage();
  let under = 0;
  let most = 0;
  const calls: string[] = [];
  for (const name of ['append', 'compact'] as const) {
    const real = one.storage[name] as (...given: unknown[]) => Promise<{ first: number; last: number }>;
    one.storage[name] = (async (...given: unknown[]) => {
      calls.push(name);
      most = Math.max(most, ++under);
      const appended = await real.apply(one.storage, given);
      under--;
      return appended;
    }) as never;
  }
  for (let id = 1; id <= 6; id++)
    one.driver.tell({
      type: 'do',
      outputs: [{ type: 'persist', id, writes: [`w${id}`], ...(id === 4 ? { compactTo: 3 } : {}) }],
    });
  await one.clock.settle();
  expect(calls).toEqual(['append', 'compact', 'append']);
  expect(most).toBe(1);
  expect(one.disk.inspect().map((record) => text(record.bytes))).toEqual(['w3', 'w4', 'w5', 'w6']);
});

test('after log corruption, the node recovers by compacting to the end of the corrupt range', async () => {
  const first = await stage();
  for (const id of [1, 2, 3]) await perform(first, [{ type: 'persist', id, writes: [`w${id}`] }]);
  await first.driver.close();
  first.disk.damage(1);
  const one = await stage({ disk: first.disk });
  await perform(one, [{ type: 'persist', id: 1, writes: ['anew'], compactTo: one.puppet.recovery!.damage!.resumeAt }]);
  expect(one.puppet.seen.at(-1)).toBe('persisted 1');
  expect(one.driver.health().ready).toBe(true);
});

test('the last inputs retain only the results of the newest batch', async () => {
  const one = await stage();
  const failures = failuresOf(one);
  const entry = (index: number) => ({ index, bytes: bytes(`e${index}`) });
  for (const index of [1, 2]) await perform(one, [{ type: 'apply', index, entries: [entry(index)], refs: [null] }]);
  one.puppet.play = () => {
    throw new Error('a rule of the protocol does not hold');
  };
  await settled(one.clock, [one.driver.propose(bytes('x'))]);
  expect(failures[0]!.inputs.map(({ input }) => input).filter(({ type }) => type === 'applied')).toEqual([
    { type: 'applied', index: 1 },
    { type: 'applied', index: 2, entries: [entry(2)], results: [bytes('#2')] },
  ]);
  await one.driver.close();
});

test('a core that throws stops the node, and the error lists the last inputs, ending with the fatal one', async () => {
  const one = await stage({ limits: { lastInputs: 3 } });
  const failures = failuresOf(one);
  one.puppet.play = (input) => {
    if (input.type === 'propose') throw new Error('a rule of the protocol does not hold');
    return [];
  };
  const b = one.network.join('b');
  for (const message of ['1', '2', '3']) b.send('a', bytes(message));
  one.network.deliver();
  expect(await settled(one.clock, [one.driver.propose(bytes('x'))])).toEqual([{ outcome: 'unknown' }]);
  const error = failures[0]!;
  expect(error).toMatchObject({
    part: 'core',
    message: expect.stringContaining('a rule of the protocol does not hold'),
  });
  expect(structuredClone(error.inputs)).toEqual([
    { now: 1000, input: { type: 'receive', from: 'b', message: '2' } },
    { now: 1000, input: { type: 'receive', from: 'b', message: '3' } },
    { now: 1000, input: { type: 'propose', commands: [{ ref: 1, bytes: bytes('x') }] } },
  ]);
  await one.driver.close();
});
