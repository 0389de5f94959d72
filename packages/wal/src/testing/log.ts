import { holds, isEqual, loaded, record, rejection, reusableRecord, shown } from './harness.ts';
import type { CaseDraft } from './suite.ts';

const range = (from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, i) => shown(from + i, record(from + i)));

const same = (a: readonly string[], b: readonly string[]): boolean => a.join() === b.join();

/** Conformance tests for the log of a `Storage`. */
export const logCases: readonly CaseDraft[] = [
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
      const { boot } = storage;
      await storage.close();

      const again = await harness.open();
      holds(same(await loaded(again), range(1, 4)), 'appended records survive a clean close');
      holds(boot >= 1 && again.boot > boot, 'the boot count increases with each open');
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
      const refused = storage.append([tooLarge]);
      holds((await rejection(refused)) === 'record-too-large', 'an oversized record is rejected with record-too-large');
      holds((await refused.catch(({ name }) => name)) === 'RangeError', 'record-too-large is a RangeError');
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
      // In a burst, some calls have to wait, and a storage may keep their records in another way.
      const sizes = [
        16,
        ...Array<number>(32).fill(Math.min(4096, storage.maxRecordBytes, storage.maxAppendBytes - 32)),
      ];
      const calls = sizes.map((size, i) => {
        const bytes = reusableRecord(i, size);
        const done = storage.append([bytes]);
        bytes.fill(0xee);
        return done;
      });
      await Promise.all(calls);

      const expected = sizes.map((size, i) => shown(i + 1, record(i, size)));
      holds(same(await loaded(storage), expected), 'append copies its records before it returns, also from a Buffer');
      await storage.close();
    },
  },
  {
    name: 'an append above maxAppendBytes is rejected without a trace',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      const bytes = new Uint8Array(Math.min(storage.maxRecordBytes, storage.maxAppendBytes - 32));
      const count = Math.floor(storage.maxAppendBytes / (bytes.length + 32)) + 1;
      // A storage may have a limit that no call can reach.
      if (count <= 1_000_000) {
        const code = await rejection(storage.append(Array<Uint8Array>(count).fill(bytes)));
        holds(code === 'record-too-large', 'an oversized append is rejected with record-too-large');
      }
      holds((await storage.append([record(1)])).first === 1, 'a rejected append uses no position');
      await storage.close();
    },
  },
  {
    name: 'appends complete in the order of their calls, and the status follows them',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      const order: number[] = [];
      const calls = [[record(1), record(2)], [], [record(3)]];
      await Promise.all(calls.map((records, i) => storage.append(records).then(() => order.push(i))));
      holds(order.join() === '0,1,2', 'an append, even an empty one, resolves after the earlier ones');

      const { firstPosition, nextPosition, durablePosition, pendingRecords } = storage.status();
      holds(firstPosition === 1 && nextPosition === 4, 'the status has the first and the next position');
      holds(durablePosition === 3 && pendingRecords === 0, 'the status counts acknowledged records as durable');
      await storage.close();
    },
  },
  {
    name: 'a loaded record is not modified by later ones',
    needs: [],
    async run(harness) {
      const storage = await harness.open();
      for (let n = 1; n <= 3; n++) await storage.append([record(n)]);
      const kept: Uint8Array[] = [];
      for await (const { bytes } of storage.load()) kept.push(bytes);
      await storage.append([record(4)]);
      holds(
        kept.length === 3 && kept.every((bytes, i) => isEqual(bytes, record(i + 1))),
        'the caller may keep a loaded record',
      );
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
      await again.compact(8, [record(13)]);
      holds(same(await loaded(again), range(8, 13)), 'a compaction that frees nothing still appends its records');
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
      holds(storage.status().failure?.code === 'log-failed', 'the status has the failure');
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
      const { state, damage } = broken.status();
      holds(state === 'damaged' && damage?.first === 4, 'the status has the corruption');
      holds((await rejection(broken.compact(2, []))) !== null, 'a corrupted log rejects a compaction before resumeAt');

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

      const again = await harness.open();
      holds(same(await loaded(again), range(1, 1)), 'an append that was pending at close is durable');
      await again[Symbol.asyncDispose]?.();
      holds(again.status().state === 'closed', 'Symbol.asyncDispose closes the log');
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
