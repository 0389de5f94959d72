/**
 * A full disk on a copy-on-write file system (btrfs, ZFS): a flush runs out of space although its segment is
 * preallocated.
 */
import { expect, test } from 'vitest';
import { CrashFiles, TestMachine } from './crash-files.ts';
import { open, record, reopen, SEGMENT, subsets, turn } from './crashing.ts';

test('after a flush runs out of space, rejected records never appear and acknowledged ones remain', {
  tags: 'extended',
}, async () => {
  let [refusals, acknowledged, stuck] = [0, 0, 0];
  for (let seed = 1; seed <= 60; seed++) {
    let state = seed * 7919;
    const draw = (below: number): number => (state = (state * 48271) % 0x7fffffff) % below;
    const files = new CrashFiles();
    const machine = new TestMachine(files);
    const log = await open(files, machine);
    const given = new Map<string, string>();
    let compactedTo = 1;
    for (let round = 0, n = 1; round < 25; round++) {
      files.room = draw(3) === 0 ? 1 << 20 : draw(20) * 2048;
      const calls = Array.from({ length: 1 + draw(4) }, async () => {
        const records = Array.from({ length: 1 + draw(3) }, () => record(n++, 8 * draw(600) + 4).fill(n & 0xff, 8));
        for (const bytes of records) new DataView(bytes.buffer).setUint32(0, n * 1000 + draw(1000));
        const keys = records.map((bytes) => bytes.toHex());
        const compacts = draw(12) === 0;
        const upTo = log.status().durablePosition;
        const outcome = await (compacts
          ? log.compact(Math.max(1, upTo), records)
          : log.append(records, { essential: draw(3) === 0 })
        ).then(
          () => 'acknowledged',
          (error: { code: string }) => error.code,
        );
        if (compacts && outcome !== 'log-full') compactedTo = Math.max(compactedTo, upTo);
        if (!compacts) for (const key of keys) given.set(key, outcome);
      });
      let isDone = false;
      const all = Promise.all(calls).then(() => (isDone = true));
      for (let i = 0; i < 100 && !isDone; i++) await turn();
      if (!isDone) {
        // Even the rollback needs space, so free some.
        stuck++;
        expect(await log.append([record(1)]).catch((error) => error.code)).toBe('log-full');
        files.room = 1 << 20;
        machine.fire();
      }
      await all;
      for (let i = 0; i < draw(4); i++) await turn();
      expect(log.status().state).toBe('open');
    }
    const [one] = subsets(9, 1);
    const found = await reopen(seed % 2 === 0 ? files.kill() : files.crash(one!));
    expect(found.damage, `seed ${seed}`).toBeNull();
    const there = new Set(found.records.values());
    for (const [key, outcome] of given) {
      if (outcome === 'log-full') expect(there.has(key), `seed ${seed}: refused, and there`).toBe(false);
      if (outcome === 'log-full') refusals++;
      if (outcome === 'acknowledged') acknowledged++;
    }
    const positions = [...found.records.keys()];
    expect(positions[0] ?? 1, `seed ${seed}: no compaction went so far`).toBeLessThanOrEqual(compactedTo);
    await found.log.append([record(1)]);
  }
  expect(stuck).toBeGreaterThan(5);
  expect(refusals).toBeGreaterThan(100);
  expect(acknowledged).toBeGreaterThan(100);
});

test('a rejected record does not reappear after its predecessor is overwritten', async () => {
  const files = new CrashFiles();
  const log = await open(files);
  // The first record ends with its block, where the second begins; the third finds no room.
  const ending = 4096 - 40 - 40 - 24;
  files.room = 2 * 4096;
  const refused = log.append([record(1, ending), record(2), record(3, 5000)]);
  await expect(refused).rejects.toMatchObject({ code: 'log-full' });
  files.setBytes(SEGMENT, files.bytesOf(SEGMENT));

  files.room = Number.POSITIVE_INFINITY;
  for (let i = 0; i < 20; i++) await turn();
  files.hangsAfter = 0;
  log.append([record(4, ending), record(5)], { essential: true }).catch(() => undefined);
  await turn();
  const found = await reopen(files.crash((sector) => sector < (2 * 4096) / 512)); // of two blocks the first
  expect([...found.records.values()]).toEqual([record(4, ending).toHex()]);
});
