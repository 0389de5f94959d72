import { incrementalRecovery, type Protocol } from '@dsys/core';
import { type Clock, ManualClock } from '@dsys/core/driver';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { bytes, Puppet, type PuppetTypes, stage } from './puppet.ts';

/** A protocol that recovers in ten steps of 4 ms each. `did` records the order of events. */
function slow() {
  const puppet = new Puppet();
  const did: string[] = [];
  let at = 0;
  const clock: Clock = {
    now: () => at,
    wakeAfter: () => () => undefined,
    nextTurn: (turn) => {
      did.push('turn');
      queueMicrotask(turn);
      return () => undefined;
    },
  };
  const recover = incrementalRecovery<PuppetTypes>(function* (options, recovery, records) {
    for (let piece = 1; piece <= 10; piece++) {
      did.push(`${piece}`);
      at += 4;
      yield;
    }
    return (now) => {
      did.push(`at ${now}`);
      return puppet.protocol.recover(options, recovery, records, now);
    };
  });
  const protocol: Protocol<PuppetTypes> = { ...puppet.protocol, recover };
  return { protocol, clock, did };
}

test('the driver yields every 10 ms during a long recovery, and reads the clock at its end', async () => {
  const { protocol, clock, did } = slow();
  const { driver } = await stage({ protocol, clock });
  expect(did.join(' ')).toMatch(/^1 2 3 turn 4 5 6 turn 7 8 9 turn 10 at 40/);
  await driver.close();
});

test('an abort ends a long recovery between two steps', async () => {
  const { protocol, clock, did } = slow();
  const controller = new AbortController();
  const nextTurn: Clock['nextTurn'] = (turn) => {
    controller.abort(new Error('enough'));
    return clock.nextTurn(turn);
  };
  const starting = stage({ protocol, clock: { ...clock, nextTurn }, signal: controller.signal });
  await expect(starting).rejects.toThrow('enough');
  expect(did).toEqual(['1', '2', '3', 'turn']);
});

test('a direct call of `recover` runs the whole recovery synchronously', () => {
  const { protocol, did } = slow();
  const recovery = { id: 'a', boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
  protocol.recover({ play: () => [] }, recovery, [], 7);
  expect(did.join(' ')).toBe('1 2 3 4 5 6 7 8 9 10 at 7');
});

test('the driver uses a `recover` that replaces an incremental one', async () => {
  const { protocol, clock, did } = slow();
  const other = new Puppet();
  const { driver } = await stage({ protocol: { ...protocol, recover: other.protocol.recover }, clock });
  expect(driver.core).toBe(other);
  expect(did).not.toContain('1');
  await driver.close();
});

test('a start needs no extra turn if a test has advanced the clock meanwhile', async () => {
  const disk = new MemoryDisk();
  const before = openMemory(disk);
  await before.append([bytes('one'), bytes('two')]);
  await before.close();
  const clock = new ManualClock();
  const starting = stage({ disk, clock });
  clock.advance(1000);
  const { driver, puppet } = await starting;
  expect(puppet.records).toHaveLength(2);
  await driver.close();
});

test('a long recovery completes even if the caller runs its clock’s turns only after the start', async () => {
  const { protocol, clock, did } = slow();
  const turns = new ManualClock();
  const { driver } = await stage({ protocol, clock: { ...clock, nextTurn: (turn) => turns.nextTurn(turn) } });
  expect(did.join(' ')).toBe('1 2 3 4 5 6 7 8 9 10 at 40');
  await driver.close();
  expect(turns.pending.turns).toBe(0);
});
