import { describe, expect, test } from 'vitest';
import type { HubOptions } from '../../src/piped/hub.ts';
import type { Machine } from '../../src/piped/machine.ts';
import { ManualMachine, ManualPipe, manualHub } from '../manual-harness.ts';

async function connected(options: Partial<HubOptions> = {}) {
  const machine = new ManualMachine();
  const [a, b] = [manualHub('a', machine, options), manualHub('b', machine, options)];
  const pipe = new ManualPipe();
  pipe.connect(0, a);
  pipe.connect(1, b);
  await pipe.deliver();
  const told: string[] = [];
  for (const hub of [a, b]) {
    hub.stats.on('down', ({ peer, reason }) => told.push(`${hub.self}: down ${peer} ${reason}`));
    hub.stats.on('rejected', ({ reason }) => told.push(`${hub.self}: rejected ${reason}`));
    hub.stats.on('dropped', ({ frames, lane, reason }) =>
      told.push(`${hub.self}: dropped ${frames} ${lane} ${reason}`),
    );
  }
  return { machine, a, b, pipe, told };
}

describe('flow control', () => {
  test('at most one window is in flight, and the rest waits in bounded queues', async () => {
    const { a, b, pipe } = await connected({
      maxFrameBytes: 1000,
      windowBytes: 5000,
      maxQueueBytes: 20_000,
      maxQueueFrames: 100,
    });
    let got = 0;
    b.receiver.set(() => got++);
    const results = Array.from({ length: 25 }, () => a.send('b', new Uint8Array(1000)));
    expect(results.filter((result) => result === 'queued')).toHaveLength(20);
    await null;
    const inProgress = (): number => pipe.waiting.reduce((sum, { message }) => sum + (message?.length ?? 0), 0);
    // All in one batch, since a batch may be larger than the window; the next waits for its acknowledgement.
    expect(inProgress()).toBeLessThan(21_000);
    a.send('b', new Uint8Array(1000));
    await null;
    expect(pipe.waiting).toHaveLength(1);
    await pipe.deliver();
    expect(got).toBe(20);
    expect(a.send('b', new Uint8Array(1000))).toBe('queued');
  });

  test('the window holds back what comes after a large batch', async () => {
    const { a, b, pipe } = await connected({ maxFrameBytes: 70_000, windowBytes: 100_000 });
    b.receiver.set(() => undefined);
    for (let i = 0; i < 5; i++) a.send('b', new Uint8Array(70_000), 'bulk');
    await null;
    expect(pipe.waiting).toHaveLength(2); // 140,000 bytes: the second began below the window
    a.send('b', Uint8Array.of(1), 'control');
    pipe.links[1]!.onMessage(pipe.waiting.shift()!.message!);
    await null;
    pipe.links[0]!.onMessage(pipe.waiting.pop()!.message!); // the acknowledgement
    await null;
    // A control frame is sent after the bulk frame in flight, but before the next one.
    expect(pipe.waiting.map(({ message }) => message!.length)).toEqual([70_005, 4, 70_005]);
  });

  test('frames of one tick share a message, and acknowledgements are piggybacked on replies', async () => {
    const { a, b, pipe } = await connected();
    b.receiver.set((from, frame) => b.send(from, frame));
    let back = 0;
    a.receiver.set(() => back++);
    const before = [...pipe.counts];
    for (let i = 0; i < 50; i++) a.send('b', new Uint8Array(10));
    await pipe.deliver();
    expect(back).toBe(50);
    expect([pipe.counts[0] - before[0]!, pipe.counts[1] - before[1]!]).toEqual([1, 2]); // and one that acknowledges
  });

  test('empty frames do not inflate the message of a large frame', async () => {
    const { a, b, pipe } = await connected({ maxFrameBytes: 100_000 });
    const got: number[] = [];
    b.receiver.set((_from, frame) => got.push(frame.length));
    for (let i = 0; i < 2000; i++) a.send('b', new Uint8Array());
    a.send('b', new Uint8Array(100_000));
    await null;
    expect(pipe.waiting.map(({ message }) => message!.length)).toEqual([2002, 100_005]);
    await pipe.deliver();
    expect([got.length, got.at(-1)]).toEqual([2001, 100_000]);
  });

  test('a frame above the peer’s limit is too-large', async () => {
    const machine = new ManualMachine();
    const [a, b] = [manualHub('a', machine), manualHub('b', machine, { maxFrameBytes: 10 })];
    const pipe = new ManualPipe();
    pipe.connect(0, a);
    pipe.connect(1, b);
    await pipe.deliver();
    expect(a.send('b', new Uint8Array(11))).toBe('too-large');
  });
});

describe('heartbeats and idle timeout', () => {
  test('an idle link closes after idleTimeoutMs, and queued frames are dropped', async () => {
    const { machine, a, pipe, told } = await connected({ idleTimeoutMs: 900 });
    a.send('b', new Uint8Array(1));
    a.send('b', new Uint8Array(1), 'bulk');
    await null;
    machine.pass(899, () => pipe.lose());
    expect(told).toEqual([]);
    machine.pass(1, () => pipe.lose());
    expect(told.sort()).toEqual([
      'a: down b silent',
      'a: dropped 1 bulk down',
      'a: dropped 1 control down',
      'a: rejected silent',
      'b: down a silent',
      'b: rejected silent',
    ]);
  });

  test('heartbeats keep an idle link open', async () => {
    const { machine, pipe, told } = await connected({ idleTimeoutMs: 900 });
    for (let i = 0; i < 100; i++) {
      machine.pass(100);
      await pipe.deliver();
    }
    expect(told).toEqual([]);
    expect(pipe.counts[0]).toBeLessThan(50);
  });

  test('after a process pause, buffered messages are read before the timeout is checked', async () => {
    const { machine, pipe, told } = await connected({ idleTimeoutMs: 900 });
    machine.stall(5000);
    machine.pass(0);
    expect(told).toEqual([]);
    await pipe.deliver();
    for (let i = 0; i < 20; i++) {
      machine.pass(100);
      await pipe.deliver();
    }
    expect(told).toEqual([]);
  });

  test('a hidden tab with throttled timers still detects a dead peer', async () => {
    const { machine, pipe, told } = await connected({ idleTimeoutMs: 180_000 });
    const after = machine.after.bind(machine);
    machine.after = (ms, callback) => {
      const minute = Math.ceil((machine.now() + ms) / 60_000);
      return after(minute * 60_000 + 1 - machine.now(), callback);
    };
    machine.pass(600_000, () => pipe.lose());
    expect(told).toContain('a: down b silent');
  });

  test('a hidden tab keeps its connection to a server that waits for ten seconds', async () => {
    const machine = new ManualMachine();
    // Chrome runs the timers of a page that is hidden for five minutes once a minute.
    const ofTab: Machine = {
      now: () => machine.now(),
      random: () => 0.5,
      after: (ms, callback) =>
        machine.after(Math.ceil((machine.now() + ms) / 60_000) * 60_000 - machine.now(), callback),
    };
    const [server, tab] = [
      manualHub('server', machine, { idleTimeoutMs: 10_000 }),
      manualHub('tab', ofTab, { idleTimeoutMs: 10_000 }),
    ];
    const pipe = new ManualPipe();
    pipe.connect(0, server, { isDialled: false });
    pipe.connect(1, tab);
    await pipe.deliver();
    const downs: string[] = [];
    for (const hub of [server, tab]) hub.stats.on('down', ({ reason }) => downs.push(`${hub.self} ${reason}`));
    const before = pipe.counts[0];
    for (let second = 0; second < 600; second++) {
      machine.pass(1000);
      await pipe.deliver();
    }
    expect(downs).toEqual([]);
    expect(pipe.counts[0] - before).toBeLessThan(200);
  });

  test('the heartbeat interval is at least 10 ms, whatever the peer requests', async () => {
    const machine = new ManualMachine();
    const hub = manualHub('a', machine);
    const pipe = new ManualPipe();
    pipe.connect(0, hub);
    pipe.connect(1, manualHub('b', machine, { idleTimeoutMs: 1 }));
    await pipe.deliver();
    const before = pipe.counts[1];
    for (let i = 0; i < 100; i++) machine.pass(1);
    expect(pipe.counts[1] - before).toBeLessThanOrEqual(10);
  });

  test('without idleTimeoutMs on either side no timer runs', async () => {
    const { machine } = await connected();
    expect(machine.next).toBeNull();
  });
});

describe('handshake', () => {
  test('on a simultaneous open, both sides keep the connection dialed by the lower ID', async () => {
    const machine = new ManualMachine();
    const [a, b] = [manualHub('a', machine), manualHub('b', machine)];
    machine.randomness = 0.25;
    const downs: string[] = [];
    for (const hub of [a, b]) hub.stats.on('down', ({ reason }) => downs.push(`${hub.self} ${reason}`));
    const [byA, byB] = [new ManualPipe(), new ManualPipe()];
    byA.connect(0, a, { expected: 'b' });
    byB.connect(1, b, { expected: 'a' });
    byA.connect(1, b, { isDialled: false });
    byB.connect(0, a, { isDialled: false });
    await Promise.all([byA.deliver(), byB.deliver()]);
    await Promise.all([byA.deliver(), byB.deliver()]);
    expect([byA, byB].map(({ links }) => links.map((link) => link.isUp))).toEqual([
      [true, true],
      [false, false],
    ]);
    expect(new Set(downs)).not.toContain('a superseded');
    const got: string[] = [];
    b.receiver.set((from) => got.push(from));
    a.send('b', new Uint8Array(1));
    await byA.deliver();
    expect(got).toEqual(['a']);
  });

  test('a node that detected a disconnect is readmitted immediately, even if the peer has not detected it', async () => {
    const machine = new ManualMachine();
    const [a, b] = [
      manualHub('a', machine, { idleTimeoutMs: 10_000 }),
      manualHub('b', machine, { idleTimeoutMs: 10_000 }),
    ];
    b.setNamed(['a']);
    machine.randomness = 0.25;
    const [first, second] = [new ManualPipe(), new ManualPipe()];
    first.connect(0, a, { expected: 'b' });
    first.connect(1, b, { isDialled: false });
    await first.deliver();
    expect([a.isUp('b'), b.isUp('a')]).toEqual([true, true]);
    first.links[1]!.onEnd('the network broke');
    first.lose();
    machine.randomness = 0.75;
    second.connect(1, b, { expected: 'a' });
    second.connect(0, a, { isDialled: false });
    await second.deliver();
    expect(second.links.map((link) => link.isUp)).toEqual([true, true]);
  });

  test('of two processes on two ports, the later port wins even if the earlier hello arrives last', async () => {
    const machine = new ManualMachine();
    const page = manualHub('page', machine);
    machine.randomness = 0.1;
    const before = manualHub('worker', machine);
    machine.randomness = 0.2;
    const after = manualHub('worker', machine);
    const [first, second] = [new ManualPipe(), new ManualPipe()];
    first.connect(0, page, { serial: 1, token: '1' });
    second.connect(0, page, { serial: 2, token: '2' });
    second.connect(1, after, { serial: 1, token: '1' });
    await second.deliver();
    first.connect(1, before, { serial: 1, token: '1' });
    await first.deliver();
    expect([second.links[0]!.isUp, first.links[0]!.isUp]).toEqual([true, false]);
  });

  test('a connection that closes during authorization is not admitted', async () => {
    const machine = new ManualMachine();
    let answer: (isWelcome: boolean) => void = () => undefined;
    const a = manualHub('a', machine, { authorize: () => new Promise((resolve) => (answer = resolve)) });
    const b = manualHub('b', machine);
    const pipe = new ManualPipe();
    pipe.connect(0, a, { isDialled: false });
    pipe.connect(1, b);
    await pipe.deliver();
    pipe.links[0]!.onEnd('gone');
    answer(true);
    await null;
    expect([a.isUp('b'), b.isUp('a')]).toEqual([false, false]);
  });

  test('a peer that is removed during authorization is rejected', async () => {
    const machine = new ManualMachine();
    let answer: (isWelcome: boolean) => void = () => undefined;
    const a = manualHub('a', machine, { authorize: () => new Promise((resolve) => (answer = resolve)) });
    const pipe = new ManualPipe();
    pipe.connect(0, a, { isDialled: false });
    const reasons: string[] = [];
    a.stats.on('rejected', ({ reason }) => reasons.push(reason));
    pipe.connect(1, manualHub('b', machine));
    await pipe.deliver();
    a.setNamed(['c']);
    answer(true);
    await null;
    await pipe.deliver();
    expect(reasons).toEqual(['unknown-node']);
  });
});

test('a receiver that throws loses its own frame and no other, and the batch is acknowledged', async () => {
  const { a, b, pipe } = await connected({ windowBytes: 1 });
  const got: number[] = [];
  const errors: unknown[] = [];
  b.receiver.set((_from, frame) => {
    if (frame[0] === 1) throw new Error('mine');
    got.push(frame[0]!);
  });
  const others = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException');
  const keep = (error: unknown): number => errors.push(error);
  process.on('uncaughtException', keep);
  try {
    for (const n of [0, 1, 2]) a.send('b', Uint8Array.of(n));
    await pipe.deliver();
    a.send('b', Uint8Array.of(3));
    await pipe.deliver();
    await new Promise(setImmediate);
  } finally {
    process.off('uncaughtException', keep);
    for (const other of others) process.on('uncaughtException', other);
  }
  expect(got).toEqual([0, 2, 3]);
  expect(errors).toEqual([new Error('mine')]);
});
