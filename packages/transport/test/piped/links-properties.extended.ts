/**
 * Property test: two hubs with random limits and pipes that break at random times must satisfy the delivery contract.
 */
import { Random } from '@dsys/codec/testing';
import { expect, test } from 'vitest';
import type { Hub } from '../../src/piped/hub.ts';
import { ManualMachine, ManualPipe, manualHub } from '../manual-harness.ts';

const LANES = ['control', 'bulk'] as const;

/** The numbers of the frames that one end received, by connection and lane. Each frame encodes its own length. */
class Inbox {
  connection = 0;
  readonly got: { connection: number; lane: number; number: number }[] = [];

  constructor(hub: Hub) {
    hub.receiver.set((_from, frame) => {
      const [lane, low, mid, high, size] = frame;
      expect(frame.length).toBe(5 + size!);
      expect(frame.subarray(5).every((byte) => byte === low)).toBe(true);
      this.got.push({ connection: this.connection, lane: lane!, number: low! + mid! * 256 + high! * 65_536 });
    });
  }
}

async function run(seed: number): Promise<{ arrived: number; lost: number; full: number }> {
  const random = new Random(seed);
  const machine = new ManualMachine();
  const limits = {
    maxFrameBytes: 300,
    maxQueueBytes: 300 + random.below(3000),
    maxQueueFrames: 1 + random.below(30),
    windowBytes: 1 + random.below(2000),
  };
  const hubs = [manualHub('a', machine, limits), manualHub('b', machine, limits)] as const;
  const inboxes = hubs.map((hub) => new Inbox(hub));
  const numbers = [
    [0, 0],
    [0, 0],
  ];
  /** Of each number that was sent: in which connection. */
  const sentIn = new Map<string, number>();
  let pipe: ManualPipe | null = null;
  let connection = 0;
  let full = 0;
  let queued = 0;
  for (let step = 0; step < 400; step++) {
    const what = random.below(20);
    if (pipe === null || what === 0) {
      // The old connection breaks at one or both ends, and the frames in flight are lost.
      if (pipe !== null) {
        pipe.lose();
        for (const link of pipe.links) link.onEnd('broken');
      }
      pipe = new ManualPipe();
      pipe.connect(0, hubs[0]);
      pipe.connect(1, hubs[1]);
      connection++;
      await pipe.deliver();
      for (const inbox of inboxes) inbox.connection = connection;
    } else if (what < 14) {
      const end = random.below(2);
      const lane = random.below(2);
      const number = numbers[end]![lane]!++;
      const size = random.below(250);
      const frame = new Uint8Array(5 + size).fill(number);
      frame.set([lane, number, number >> 8, number >> 16, size]);
      const result = hubs[end]!.send(end === 0 ? 'b' : 'a', frame, LANES[lane]!);
      if (result === 'queued') {
        queued++;
        sentIn.set(`${end}/${lane}/${number}`, connection);
      } else full++;
      expect(['queued', 'full']).toContain(result);
    } else if (what < 17) await null;
    else {
      // Some of what waits arrives, in order.
      for (let count = random.below(4); count > 0 && pipe.waiting.length > 0; count--) {
        const { to, message } = pipe.waiting.shift()!;
        if (message !== null) pipe.links[to]!.onMessage(message);
      }
    }
  }
  await pipe!.deliver();
  let arrived = 0;
  for (const [end, inbox] of inboxes.entries()) {
    const sender = 1 - end;
    const latest = [-1, -1];
    for (const one of inbox.got) {
      arrived++;
      expect(one.number).toBeGreaterThan(latest[one.lane]!); // in order, at most once
      latest[one.lane] = one.number;
      // Nothing was kept over a reconnect, and nothing that was refused came.
      expect(sentIn.get(`${sender}/${one.lane}/${one.number}`)).toBe(one.connection);
    }
  }
  // Of what was queued in the last connection, all has arrived.
  const kept = [...sentIn.values()].filter((one) => one === connection).length;
  expect(inboxes.flatMap(({ got }) => got).filter((one) => one.connection === connection)).toHaveLength(kept);
  // And the queues are empty, however it went.
  for (const [end, hub] of hubs.entries()) for (const lane of LANES) await hub.writable(end === 0 ? 'b' : 'a', lane);
  return { arrived, lost: queued - arrived, full };
}

test('delivery is at-most-once, ordered, reset by reconnects and eventually complete, and all cases are covered', async () => {
  const total = { arrived: 0, lost: 0, full: 0 };
  for (let seed = 1; seed <= 60; seed++) {
    try {
      const { arrived, lost, full } = await run(seed);
      total.arrived += arrived;
      total.lost += lost;
      total.full += full;
    } catch (error) {
      throw new Error(`seed ${seed}: run(${seed}) shows it again`, { cause: error });
    }
  }
  expect(total.arrived).toBeGreaterThan(1000);
  expect(total.lost).toBeGreaterThan(100);
  expect(total.full).toBeGreaterThan(100);
});
