import type { Output } from '@dsys/core';
import { type Clock, ManualClock, systemClock } from '@dsys/core/driver';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { clockOf } from '../../src/driver/time/clock.ts';
import { bytes, logged, Puppet, type PuppetTypes, stage } from './puppet.ts';

describe('the core receives timeout', () => {
  test('at its deadline, and not before', async () => {
    const { puppet, clock, driver } = await stage({ arrange: (one) => (one.wakeAt = 1100) });
    await clock.settle();
    expect(driver.status().timeoutInMs).toBe(100);
    clock.advance(99);
    expect(puppet.seen).toEqual([]);
    clock.advance(1);
    expect(puppet.steps).toEqual([{ input: { type: 'timeout' }, now: 1100 }]);
    expect(clock.pending.wakers).toBe(0);
  });

  test('at the new deadline if it moves in either direction, reusing an earlier timer', async () => {
    const { puppet, clock, driver } = await stage({ arrange: (one) => (one.wakeAt = 1100) });
    await clock.settle();
    puppet.wakeAt = 1200;
    driver.tell({ type: 'do', outputs: [] });
    clock.advance(100);
    expect(puppet.seen).toEqual(['do']);
    expect(clock.pending.wakers).toBe(1);
    puppet.wakeAt = 1150;
    driver.tell({ type: 'do', outputs: [] });
    clock.turn();
    clock.advance(50);
    expect(puppet.steps.at(-1)).toEqual({ input: { type: 'timeout' }, now: 1150 });
  });

  test('after queued frames if the timer is late by more than half its span', async () => {
    const { puppet, clock, network } = await stage({ arrange: (one) => (one.wakeAt = 1100) });
    const b = network.join('b');
    await clock.settle();
    puppet.play = (input) => {
      if (input.type === 'receive') puppet.wakeAt = 1400; // a heartbeat
      return [];
    };
    clock.stall(151);
    clock.fire();
    expect(puppet.seen).toEqual([]);
    b.send('a', bytes('heartbeat')); // It was waiting in the socket, and the poll phase delivers it.
    network.deliver();
    clock.turn();
    expect(puppet.seen).toEqual(['receive heartbeat']);
    clock.advance(249);
    expect(puppet.seen.at(-1)).toBe('timeout');
  });

  test('after one more poll phase if a turn is that late before the timer has fired', async () => {
    const { puppet, clock, network, driver } = await stage({ arrange: (one) => (one.wakeAt = 1100) });
    const b = network.join('b');
    await clock.settle();
    for (const deadline of [1100, 1400]) {
      const seen = puppet.seen.length;
      b.send('a', bytes('first'));
      network.deliver();
      clock.stall(deadline + 151 - clock.now());
      clock.turn();
      expect(puppet.seen.slice(seen)).toEqual(['receive first']);
      b.send('a', bytes('second'));
      network.deliver();
      clock.turn();
      expect(puppet.seen.slice(seen)).toEqual(['receive first', 'receive second', 'timeout']);
      puppet.wakeAt = 1400;
      driver.tell({ type: 'do', outputs: [] });
      clock.turn();
    }
  });

  test('in the same turn if the timer is late by at most half its span', async () => {
    const { puppet, clock, network } = await stage({ arrange: (one) => (one.wakeAt = 1100) });
    await clock.settle();
    network.join('b').send('a', bytes('first'));
    network.deliver();
    clock.stall(150);
    clock.turn();
    expect(puppet.seen).toEqual(['receive first', 'timeout']);
  });

  test('with monotonic times, even if the clock goes backward', async () => {
    let at = 5000.75;
    const manual = new ManualClock();
    const clock: Clock = {
      now: () => at,
      wakeAfter: (delayMs, wake) => manual.wakeAfter(delayMs, wake),
      nextTurn: (turn) => manual.nextTurn(turn),
    };
    const { puppet, driver } = await stage({ clock });
    for (const next of [5000.9, 4000, 5002.5]) {
      at = next;
      driver.tell({ type: 'do', outputs: [] });
      await manual.settle();
    }
    expect(puppet.steps.map(({ now }) => now)).toEqual([5000, 5000, 5002]);
  });
});

describe('the system clock', () => {
  test('uses performance.now, and runs turns after the poll phase', async () => {
    const clock = systemClock();
    const order: string[] = [];
    await new Promise<void>((resolve) => {
      clock.nextTurn(() => {
        order.push('turn');
        resolve();
      });
      const cancel = clock.nextTurn(() => order.push('cancelled'));
      cancel();
      queueMicrotask(() => order.push('microtask'));
    });
    expect(order).toEqual(['microtask', 'turn']);

    const now = vi.spyOn(performance, 'now').mockReturnValue(1234.5);
    onTestFinished(() => now.mockRestore());
    expect(clock.now()).toBe(1234.5);
    clock.wakeAfter(Number.MAX_SAFE_INTEGER, () => order.push('at once'))();
  });

  test('falls back from setImmediate to a message channel, and then to a timer', () => {
    const ports: { onmessage: (() => void) | null; posted: number; isClosed: boolean }[] = [];
    class MessageChannel {
      readonly port1 = this.port();
      readonly port2 = this.port();
      private port() {
        const port = { onmessage: null as (() => void) | null, posted: 0, isClosed: false };
        ports.push(port);
        return Object.assign(port, {
          postMessage: () => {
            port.posted++;
          },
          close: () => {
            port.isClosed = true;
          },
        });
      }
    }
    const timers: { run: () => void; delayMs: number }[] = [];
    const bare = {
      performance: { now: () => 7 },
      setTimeout: (run: () => void, delayMs: number) => timers.push({ run, delayMs }),
      clearTimeout: () => undefined,
    };
    const turns: string[] = [];
    const clock = clockOf({ ...bare, MessageChannel });
    const cancel = clock.nextTurn(() => turns.push('cancelled'));
    clock.nextTurn(() => turns.push('one'));
    cancel();
    expect(ports[1]!.posted).toBe(1); // several turns share a message
    ports[0]!.onmessage!();
    expect(turns).toEqual(['one']);
    clock.close!();
    expect(ports[0]!).toMatchObject({ onmessage: null, isClosed: true });

    clockOf(bare).nextTurn(() => turns.push('two'));
    expect(timers).toMatchObject([{ delayMs: 0 }]);
    timers[0]!.run();
    expect(turns).toEqual(['one', 'two']);
  });

  test('reads only the globals that it needs, because others throw in a sandboxed page', () => {
    const surroundings = Object.defineProperty({ ...globalThis }, 'localStorage', {
      enumerable: true,
      get: () => {
        throw new Error('access is denied for this document');
      },
    });
    expect(() => clockOf(surroundings as never)).not.toThrow();
  });

  test('runs a node without any Node-specific API', async () => {
    const { performance, setTimeout, clearTimeout, MessageChannel } = globalThis;
    const clock = clockOf({ performance, setTimeout, clearTimeout, MessageChannel } as never);
    const { puppet, driver } = await stage({ clock });
    puppet.play = logged();
    const woken = new Promise<void>((resolve) => {
      const { play } = puppet;
      puppet.play = (input, now) => {
        if (input.type === 'timeout') resolve();
        return play(input, now);
      };
    });
    puppet.wakeAt = Math.ceil(performance.now()) + 5;
    const answers = await Promise.all(['x', 'y'].map((command) => driver.propose(bytes(command))));
    expect(answers).toMatchObject([{ outcome: 'applied' }, { outcome: 'applied' }]);
    await woken;
    expect(puppet.seen.filter((what) => what !== 'timeout')).toEqual(['propose x y', 'persisted 1', 'applied 2']);
    await driver.close();
    clock.close!();
  });

  test('never sets a timer whose delay would overflow', () => {
    const delays: number[] = [];
    const clock = clockOf({
      performance: { now: () => 0 },
      setTimeout: (_run, delayMs) => delays.push(delayMs),
      clearTimeout: () => undefined,
    });
    clock.wakeAfter(2 ** 40, () => undefined);
    expect(delays).toEqual([2 ** 31 - 1]);
  });
});

test('timeout fires even if the overdue deadline changes in every turn', async () => {
  const { puppet, clock, driver } = await stage({ limits: { applyEntries: 1 } });
  await clock.settle();
  puppet.play = (input) => {
    if (input.type === 'applied') puppet.wakeAt = 500 + input.index;
    return [];
  };
  const entries = Array.from({ length: 400 }, (_, i) => ({ index: i + 1, bytes: bytes('x') }));
  const apply: Output<PuppetTypes> = { type: 'apply', index: 400, entries, refs: entries.map(() => null) };
  puppet.wakeAt = 500;
  driver.tell({ type: 'do', outputs: [apply] });
  for (let i = 0; i < 40; i++) {
    clock.turn();
    clock.stall(20);
  }
  expect(puppet.seen).toContain('timeout');
});

describe('a core that relies on elapsed time is notified of a system suspend', () => {
  /** A node whose protocol asks to be notified of suspends. */
  async function leased() {
    const standing: PuppetTypes['input'] = { type: 'do', outputs: [] };
    const puppets = new Puppet();
    const one = await stage({ protocol: { ...puppets.protocol, onSuspendResume: () => standing } });
    return { ...one, puppet: puppets };
  }

  test('before any queued input is stepped', async () => {
    const { puppet, clock, driver, network } = await leased();
    await clock.settle();
    network.join('b').send('a', bytes('heartbeat'));
    network.deliver();
    void driver.ask((ref) => ({ type: 'read', ref }));
    clock.suspend(3000);
    clock.turn();
    expect(puppet.seen).toEqual(['do', 'receive heartbeat', 'read']);
    expect(puppet.steps.every(({ now }) => now === 1000)).toBe(true);
  });

  test('also if the wall clock is set back, but not when time passes normally', async () => {
    const { puppet, clock, driver } = await leased();
    await clock.settle();
    for (const [suspendedMs, passed] of [
      [0, 5000],
      [2, 0],
      [-60_000, 0],
    ] as const) {
      clock.suspend(suspendedMs);
      clock.stall(passed);
      void driver.ask((ref) => ({ type: 'read', ref }));
      clock.turn();
    }
    expect(puppet.seen).toEqual(['read', 'read', 'do', 'read']);
  });

  test('using the system wall clock if its clock has no wallNow', async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: 5000 });
    const puppet = new Puppet();
    const manual = new ManualClock(1000);
    const clock: Clock = {
      now: () => manual.now(),
      wakeAfter: (delayMs, wake) => manual.wakeAfter(delayMs, wake),
      nextTurn: (turn) => manual.nextTurn(turn),
    };
    const protocol = { ...puppet.protocol, onSuspendResume: () => ({ type: 'do' as const, outputs: [] }) };
    const { driver } = await stage({ protocol, clock });
    await manual.settle();
    vi.setSystemTime(8000);
    void driver.ask((ref) => ({ type: 'read', ref }));
    manual.turn();
    vi.useRealTimers();
    expect(puppet.seen).toEqual(['do', 'read']);
  });
});
