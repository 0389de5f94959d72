/** Power cuts in the middle of a flush. */
import { expect, test } from 'vitest';
import { open, record, reopen, subsets, turn, withHangingFlush } from './crashing.ts';

test.each([
  [3, [record(10, 600), record(11, 500), record(12, 900), record(13, 10)]],
  [5, [record(10, 3000)]],
  [1, Array.from({ length: 60 }, (_, i) => record(20 + i, 40))],
  [40, Array.from({ length: 9 }, (_, i) => record(50 + i, 1200))], // Continues in the next segment.
])(
  'for any lost sectors of the last flush, acknowledged records survive and truncated ones never reappear (%i flushes)',
  { tags: 'extended' },
  async (count, last) => {
    const files = await withHangingFlush(count, last);
    for (const keep of subsets(files.undecided, 300)) {
      const after = files.crash(keep, () => false);
      const { records, damage, torn, log } = await reopen(after);
      expect(damage).toBeNull();
      for (let n = 1; n <= count; n++) expect(records.get(n)).toBe(record(n).toHex());
      const survivors = records.size - count;
      for (let i = 0; i < survivors; i++) expect(records.get(count + 1 + i)).toBe(last[i]!.toHex());
      if (torn !== null) expect(torn).toBe(count + survivors + 1);
      // Append the same records again, so that the truncated data would line up if it were accepted.
      if (survivors < last.length) await log.append([last[survivors]!]);
      const again = await reopen(after.crash(() => false));
      const expected = count + survivors + (survivors < last.length ? 1 : 0);
      expect(again.records.size).toBe(expected);
      expect(again.torn).toBeNull();
      expect(again.damage).toBeNull();
    }
  },
);

test('recovery makes a flush durable if it exists only in the page cache', async () => {
  const files = await withHangingFlush(2, [record(3, 9000)]); // more than the block that the next mark rewrites
  for (const killed of [files.kill(), files.killAfterFailedSync()]) {
    const first = await reopen(killed);
    expect(first.records.size).toBe(3);
    const second = await reopen(killed.crash(() => false));
    expect(second.records.get(3)).toBe(record(3, 9000).toHex());
  }
});

test('a truncated record stays invalid even if it lines up exactly and the zeros before it are lost', async () => {
  // Offsets: the first boot’s mark 4096, record 1 with its mark 4136..4224, then the flush that is torn: mark, B, and C
  // at 8192, where a block begins. B and its mark are lost; C is whole.
  const torn = await withHangingFlush(1, [record(2, 8192 - 4264 - 24), record(3, 100)]);
  let sector = 0;
  const after = torn.crash(() => sector++ > 0);
  const log = await open(after);
  expect(log.status()).toMatchObject({ nextPosition: 2, tornTail: { position: 2 } });
  // The new boot’s mark and the flush’s own take 80 bytes; a shorter B then ends just where C begins.
  after.hangsAfter = 0;
  log.append([record(2, 8192 - 4304 - 24)]).catch(() => undefined);
  await turn();
  let asked = 0;
  const again = await reopen(after.crash(() => asked++ < 8));
  expect([...again.records.keys()]).toEqual([1, 2]);
  expect(again.log.status().nextPosition).toBe(3);
});
