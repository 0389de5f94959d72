/** Conformance tests for `Storage`. Each test creates a separate harness, so the tests are independent. */
import { requireOptions, wrongType } from '@dsys/codec';
import { type HarnessAbility, holds, loaded, record, rejection, type StorageHarness, shown } from './harness.js';
import { snapshotCases } from './snapshots.js';

/** One conformance test. */
export interface StorageCase {
  /** The guarantee under test, as a test title. */
  readonly name: string;
  /** The reason for skipping the test (a missing harness method), or `null` if it applies. */
  readonly skipped: string | null;
  /**
   * Runs the test. Rejects with a {@link ConformanceError} on a violation, or with any error that the storage or
   * harness throws.
   */
  run(): Promise<void>;
}

/** A case before the harness is known. */
export interface CaseDraft {
  readonly name: string;
  readonly needs: readonly HarnessAbility[];
  run(harness: StorageHarness): Promise<void>;
}

/**
 * Returns the conformance tests for a `Storage` implementation.
 *
 * @param makeHarness - Creates a new harness for each test.
 * @param abilities - A sample harness, used only to detect which optional methods exist. None of them is called.
 * @example
 * ```ts
 * import { type StorageHarness, storageCases } from '@dsys/wal/testing';
 *
 * declare function makeHarness(): Promise<StorageHarness>;
 * declare function test(name: string, run: () => Promise<void>): void;
 * for (const { name, skipped, run } of storageCases(makeHarness, await makeHarness())) {
 *   if (skipped === null) test(name, run);
 * }
 * ```
 */
export function storageCases(
  makeHarness: () => Promise<StorageHarness>,
  abilities: Pick<StorageHarness, HarnessAbility>,
): StorageCase[] {
  if (typeof makeHarness !== 'function') throw wrongType('makeHarness', 'a function', makeHarness);

  requireOptions(abilities);
  return [...logCases, ...snapshotCases].map(({ name, needs, run }) => {
    const missing = needs.filter((ability) => abilities[ability] === undefined);
    return {
      name,
      skipped: missing.length === 0 ? null : `the harness has no ${missing.join(', ')}`,
      async run() {
        const harness = await makeHarness();
        try {
          await run(harness);
        } finally {
          await harness.dispose?.();
        }
      },
    };
  });
}

const range = (from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, i) => shown(from + i, record(from + i)));

const same = (a: readonly string[], b: readonly string[]): boolean => a.join() === b.join();

const logCases: readonly CaseDraft[] = [
  {
    name: 'an empty log loads nothing, and its first record has position 1',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      holds(same(await loaded(storage), []), 'a new log is empty');
      const { first, last } = await storage.append([record(1)]);
      holds(first === 1 && last === 1, 'the first position is 1');
      await storage.close();
    },
  },
  {
    name: 'records are loaded in order, unchanged, at their assigned positions',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      const calls = [[record(1)], [], [record(2), record(3)], [record(4)]];
      const given = await Promise.all(calls.map((records) => storage.append(records)));
      holds(given[0]!.first === 1 && given[2]!.first === 2 && given[2]!.last === 3, 'positions are consecutive');
      holds(given[1]!.last === given[1]!.first - 1, 'an empty append returns last = first − 1');
      holds(given[3]!.last === 4, 'calls are carried out in the order in which they were made');
      await storage.close();

      const again = await harness.open();
      holds(same(await loaded(again), range(1, 4)), 'appended records survive a clean close');
      holds((await again.append([record(5)])).first === 5, 'positions continue after a restart');
      await again.close();
    },
  },
  {
    name: 'records up to the maximum size are stored, and a larger one is rejected without a trace',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      const sizes = [0, 1, 7, 8, 9, 4096, Math.min(storage.maxRecordBytes, storage.maxAppendBytes - 32)];
      for (const size of sizes) await storage.append([record(size & 0xff, size)]);
      const tooLarge = new Uint8Array(storage.maxRecordBytes + 1);
      holds((await rejection(storage.append([tooLarge]))) === 'record-too-large', 'an oversized record is rejected');
      await storage.close();
      const again = await harness.open();
      const expected = sizes.map((size, i) => shown(i + 1, record(size & 0xff, size)));
      holds(same(await loaded(again), expected), 'sizes are kept');
      await again.close();
    },
  },
  {
    name: 'append copies its input, so later changes by the caller have no effect',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      const bytes = record(1);
      const done = storage.append([bytes]);
      bytes.fill(0xee);
      await done;
      holds(same(await loaded(storage), range(1, 1)), 'append copies');
      await storage.close();
    },
  },
  {
    name: 'acknowledged records survive a power loss',
    needs: ['crash'],
    async run(harness) {
      const storage = await harness.open();
      for (let n = 1; n <= 5; n++) await storage.append([record(n)]);
      await harness.crash!();
      const again = await harness.open();
      holds(same(await loaded(again), range(1, 5)), 'an acknowledged record is durable');
      await again.close();
    },
  },
  {
    name: 'records are not acknowledged before their flush completes, and a power loss leaves a prefix',
    needs: ['crash', 'hang'],
    async run(harness) {
      const storage = await harness.open();
      await storage.append([record(1)]);
      await harness.hang!();

      let acknowledged = false;
      storage.append([record(2)]).then(
        () => (acknowledged = true),
        () => undefined,
      );
      storage.append([record(3)]).catch(() => undefined);
      for (let i = 0; i < 50; i++) await null;
      holds(!acknowledged, 'append resolves only when the records are durable');
      holds(storage.status().pendingRecords > 0 && storage.status().durablePosition === 1, 'a hung disk is visible');
      await harness.crash!();

      const again = await harness.open();
      const found = await loaded(again);
      holds(
        same(found, range(1, found.length)) && found.length >= 1,
        'a crash leaves a prefix of the appended records',
      );

      const { first } = await again.append([record(found.length + 1)]);
      holds(first === found.length + 1, 'appends continue after the surviving prefix');
      await again.close();

      const third = await harness.open();
      holds(same(await loaded(third), range(1, found.length + 1)), 'truncated records never reappear');
      await third.close();
    },
  },
  {
    name: 'each open increments the boot count, also after a crash',
    needs: ['crash'],
    async run(harness) {
      const boots: number[] = [];
      for (let i = 0; i < 3; i++) {
        const storage = await harness.open();
        boots.push(storage.boot);
        await harness.crash!();
      }
      holds(
        boots[0]! >= 1 && boots[1]! > boots[0]! && boots[2]! > boots[1]!,
        'the boot count increases with each open',
      );
    },
  },
  {
    name: 'compaction frees the records before its position and appends the carried records',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      for (let n = 1; n <= 9; n++) await storage.append([record(n)]);
      const carried = await storage.compact(8, [record(10), record(11)]);
      holds(carried.first === 10 && carried.last === 11, 'carried records get positions like any others');
      holds(storage.status().firstPosition === 8, 'firstPosition equals upTo after compaction');
      holds(same(await loaded(storage), range(8, 11)), 'load begins at the first position');
      await storage.compact(3, []);
      holds(storage.status().firstPosition === 8, 'compaction never lowers firstPosition');
      await storage.close();

      const again = await harness.open();
      holds(same(await loaded(again), range(8, 11)), 'a compaction survives a restart');
      holds((await again.append([record(12)])).first === 12, 'positions are not reused');
      await again.close();
    },
  },
  {
    name: 'a crash at any flush of a compaction keeps the old records until the carried ones are durable',
    needs: ['crash', 'hang'],
    async run(harness) {
      for (let flushes = 0; flushes < 4; flushes++) {
        const storage = await harness.open();
        for (let n = 1; n <= 5; n++) await storage.append([record(n)]);
        const before = await loaded(storage);
        await harness.hang!(flushes);

        const { nextPosition } = storage.status();
        storage.compact(nextPosition, [record(10)]).catch(() => undefined);
        for (let i = 0; i < 100; i++) await null;
        await harness.crash!();

        const again = await harness.open();
        const found = await loaded(again);
        const isCarried = found.at(-1) === shown(nextPosition, record(10));
        holds(isCarried || same(found, before), 'nothing is freed before the carried records are durable');
        await again.close();
      }
    },
  },
  {
    name: 'a failed flush is not retried, and nothing is acknowledged afterwards',
    needs: ['crash', 'failNextFlush'],
    async run(harness) {
      const storage = await harness.open();
      await storage.append([record(1)]);
      await harness.failNextFlush!();
      holds((await rejection(storage.append([record(2)]))) === 'log-failed', 'an I/O error rejects the append');
      holds((await rejection(storage.append([record(3)]))) === 'log-failed', 'appends after an I/O error are rejected');
      holds((await rejection(storage.compact(1, []))) === 'log-failed', 'compactions after an I/O error are rejected');
      holds(storage.status().state === 'failed', 'the state is failed after an I/O error');
      holds((harness.flushesTried?.() ?? 1) === 1, 'a failed flush is never tried again');
      await harness.crash!();

      const again = await harness.open();
      const found = await loaded(again);
      holds(
        same(found.slice(0, 1), range(1, 1)) && !found.includes(shown(2, record(3))),
        'acknowledged records survive an I/O error',
      );
      await again.close();
    },
  },
  {
    name: 'corruption is reported with its position after the intact records, and a compaction past it repairs the log',
    needs: ['damage'],
    async run(harness) {
      const storage = await harness.open();
      for (let n = 1; n <= 6; n++) await storage.append([record(n)]);
      await storage.close();
      await harness.damage!(4);

      const broken = await harness.open();
      const found: string[] = [];
      let caught: unknown = null;
      try {
        for await (const { position, bytes } of broken.load()) found.push(shown(position, bytes));
      } catch (error) {
        caught = error;
      }

      const { code, first, resumeAt } = (caught ?? {}) as { code?: string; first?: number; resumeAt?: number };
      holds(code === 'log-damaged', 'corruption is never mistaken for the end of the log');
      holds(
        first === 4 && same(found, range(1, 3)),
        'load yields the records before the corruption and reports its position',
      );
      holds(resumeAt !== undefined && resumeAt > 6, 'resumeAt is above every lost position');
      holds((await rejection(broken.append([record(9)]))) === 'log-damaged', 'a corrupted log rejects appends');

      const { first: position } = await broken.compact(resumeAt, [record(50)]);
      holds(position >= resumeAt, 'a corrupted log accepts a compaction at resumeAt');
      holds(broken.status().state === 'open', 'the log is usable after that compaction');
      await broken.append([record(51)]);
      await broken.close();

      const intact = await harness.open();
      holds((await loaded(intact)).length === 2, 'the repaired log contains the carried records and later ones');
      await intact.close();
    },
  },
  {
    name: 'a full disk rejects ordinary records, accepts essential ones, and recovers',
    needs: ['setFull'],
    async run(harness) {
      const storage = await harness.open();
      await storage.append([record(1)]);
      await harness.setFull!(true);

      const size = Math.min(storage.maxRecordBytes, 4096);
      let code: string | null = null;
      let taken = 1;
      for (let tries = 0; tries < 10_000 && code === null; tries++) {
        code = await rejection(storage.append([record(1, size)]));
        if (code === null) taken++;
      }

      holds(code === 'log-full', 'a full disk is log-full, not a failure');
      holds(storage.status().full && storage.status().state === 'open', 'the status reports a full disk');

      // Enough records that they cannot fit into the rest of a segment by chance.
      for (let vote = 1; vote <= 100; vote++) {
        const done = storage.append([record(vote)], { essential: true });
        holds((await rejection(done)) === null, 'a hundred small essential records fit on a full disk');
        holds((await done).first === taken + vote, 'a rejected record uses no position');
      }

      await harness.setFull!(false);
      await storage.append([record(8, size)]);
      holds(!storage.status().full, 'the full flag clears when space is available');
      await storage.close();

      const again = await harness.open();
      holds((await loaded(again)).length === taken + 101, 'acknowledged records are present and rejected ones are not');
      await again.close();
    },
  },
  {
    name: 'close waits for pending appends and rejects later calls',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      const done = storage.append([record(1)]);
      await storage.close();
      await storage.close();
      holds((await rejection(done)) === null, 'close waits for pending appends');
      holds((await rejection(storage.append([record(2)]))) === 'log-closed', 'a closed log rejects appends');
      holds(storage.status().state === 'closed', 'the state is closed after close');
    },
  },
  {
    name: 'close({ abandon: true }) does not wait for a disk that hangs',
    needs: ['hang'],
    async run(harness) {
      const storage = await harness.open();
      await storage.append([record(1)]);
      await harness.hang!();
      const pending = rejection(storage.append([record(2)]));
      for (let i = 0; i < 20; i++) await null;
      await storage.close({ abandon: true });
      holds((await pending) === 'log-closed', 'abandoning the log rejects pending appends');
    },
  },
];
