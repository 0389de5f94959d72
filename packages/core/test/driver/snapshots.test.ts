import type { Output, StateMachine } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { bytes, type PuppetTypes, stage } from './puppet.ts';

const APPLY: Output<PuppetTypes> = { type: 'apply', index: 7, entries: [], refs: [] };
const TAKE: Output<PuppetTypes> = { type: 'snapshot', index: 7, name: 'taken' };
const INSTALL: Output<PuppetTypes> = { type: 'install', index: 9, name: 'received' };

/** Runs a node whose core emits these outputs. The snapshot `received` has `chunks` chunks. */
async function run(clock: ManualClock, machine: Partial<StateMachine>, outputs: Output<PuppetTypes>[], chunks = 1) {
  const stateMachine = { apply: () => [], async *snapshot() {}, async restore() {}, ...machine };
  const { driver, storage } = await stage({ clock, stateMachine });
  storage.snapshots.read = async function* () {
    for (let i = 0; i < chunks; i++) yield bytes('chunk');
  };
  driver.tell({ type: 'do', outputs });
  // `setImmediate` runs once all microtasks have, so a stream that never yields is finished by then.
  while (clock.turn() > 0) await new Promise(setImmediate);
  await driver.close();
}

test.each([
  ['taking', [APPLY, TAKE]],
  ['restoring', [INSTALL]],
])('%s a snapshot in memory yields to the event loop every 10 ms', async (_, outputs) => {
  const clock = new ManualClock();
  const chunksPerTurn = [0];
  function work(): void {
    if (chunksPerTurn.at(-1) === 0) setImmediate(() => chunksPerTurn.push(0));
    chunksPerTurn[chunksPerTurn.length - 1]!++;
    clock.stall(2);
  }
  const machine: Partial<StateMachine> = {
    async *snapshot() {
      for (let i = 0; i < 40; i++) {
        work();
        yield bytes('chunk');
      }
    },
    async restore(chunks) {
      for await (const _chunk of chunks) work();
    },
  };
  await run(clock, machine, outputs, 40);
  expect(chunksPerTurn.reduce((a, b) => a + b)).toBe(40);
  expect(Math.max(...chunksPerTurn)).toBeLessThanOrEqual(12);
});

test('snapshot and restore receive the index at which the snapshot ends, even if it is not a command', async () => {
  const points: unknown[] = [];
  const machine: Partial<StateMachine> = {
    async *snapshot(point) {
      points.push(point);
      yield bytes('state');
    },
    async restore(_chunks, point) {
      points.push(point);
    },
  };
  await run(new ManualClock(), machine, [APPLY, TAKE]);
  await run(new ManualClock(), machine, [INSTALL]);
  expect(points).toEqual([{ index: 7 }, { index: 9 }]);
});
