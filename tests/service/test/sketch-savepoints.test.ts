/** The savepoints of our sketches: directly, against a twin that never has one, and in a service. */
import { readFileSync } from 'node:fs';
import { BinaryFuseFilter, BloomFilter, CountingBloomFilter } from '@dsys/bloom';
import { GuavaBloomFilter } from '@dsys/bloom/guava';
import { ConservativeCountMin, CountMinSketch, SpaceSaving } from '@dsys/cms';
import { below, pick, type Random, seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { testCluster } from '@dsys/raft/service-testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type Call, KINDS, type Kind } from './sketches.ts';
import { virtualTime } from './virtual-cluster.ts';

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['DSYS_SEEDS'] ?? 4) }, (_, i) => FIRST_SEED + i);
const ROUNDS = 25;

const hex = (sketch): string => Buffer.from(sketch.toBytes()).toString('hex');
const named = KINDS.map((kind) => [kind.type.name, kind] as const);

/** Makes up to three random calls, and returns their results and errors. */
function run(calls: readonly Call[], sketch: object, other: object, seed: number): string {
  const random = seededRandom(seed);
  const results = Array.from({ length: 1 + below(random, 3) }, () => {
    try {
      return pick(random, calls)(sketch, random, below(random, 5) === 0 ? sketch : other);
    } catch (error) {
      return String(error);
    }
  });
  return JSON.stringify(results);
}

function otherSketch(kind: Kind, variant: number, random: Random): object {
  const other = kind.create(variant, random);
  run(kind.writes, other, other, below(random, 2 ** 32));
  return other;
}

describe.each(named)('%s', (name, kind) => {
  const calls = [...kind.writes, ...kind.reads];

  test.each(SEEDS)('rollbacks, queries and restarts affect neither later calls nor their changes (seed %i)', (seed) => {
    const replay = `DSYS_SEED=${seed} DSYS_SEEDS=1 npx vitest run test/sketch-savepoints.test.ts -t ${name}`;
    const random = seededRandom(seed);
    const next = (): number => below(random, 2 ** 32);
    const variant = seed % 4;
    const [sketch, twin] = [0, 1].map(() => kind.create(variant, seededRandom(seed)));

    for (let round = 0; round < ROUNDS; round++) {
      const other = otherSketch(kind, variant, random);

      // These calls may leave keys in a buffer.
      const plainSeed = next();
      if (below(random, 3) === 0) {
        expect(run(calls, sketch, other, plainSeed), replay).toBe(run(calls, twin, other, plainSeed));
      }

      const failed = sketch.beginSavepoint();
      run(calls, sketch, other, next());
      failed.rollBack();

      const query = sketch.beginSavepoint();
      const querySeed = next();
      expect(run(kind.reads, sketch, other, querySeed), replay).toBe(run(kind.reads, twin, other, querySeed));
      expect(hex(sketch), replay).toBe(hex(twin));
      expect(query.changes(), replay).toEqual([]);
      query.rollBack();
      expect(sketch.memoryBytes, replay).toBe(twin.memoryBytes);

      const before = twin.toBytes();
      const commandSeed = next();
      const results = run(calls, twin, other, commandSeed);
      const after = hex(twin);
      const [changes, changesAfterRestart] = [sketch, kind.type.fromBytes(before.slice())].map((each) => {
        const command = each.beginSavepoint();
        expect(run(calls, each, other, commandSeed), replay).toBe(results);
        const shown = command.changes().map(String);
        command.commit();
        expect(hex(each), replay).toBe(after);
        return shown;
      });
      expect(changes, replay).toEqual(changesAfterRestart);
      if (after !== Buffer.from(before).toString('hex')) expect(changes, replay).not.toEqual([]);
    }
  });

  test.each(SEEDS)('between the calls of a service, its methods read it, but cannot change it (seed %i)', (seed) => {
    const replay = `DSYS_SEED=${seed} DSYS_SEEDS=1 npx vitest run test/sketch-savepoints.test.ts -t ${name}`;
    const random = seededRandom(seed);
    const variant = seed % 4;
    const [sketch, twin] = [0, 1].map(() => kind.create(variant, seededRandom(seed)));
    const methods = kind.writes.filter((write) => !/flip|transfer/.test(String(write)));

    for (let round = 0; round < ROUNDS; round++) {
      const other = otherSketch(kind, variant, random);
      const [commandSeed, querySeed] = [below(random, 2 ** 32), below(random, 2 ** 32)];
      const command = sketch.beginSavepoint();
      command.lockAtEnd();
      expect(run(calls, sketch, other, commandSeed), replay).toBe(run(calls, twin, other, commandSeed));
      command.commit();

      if (methods.length > 0) run(methods, sketch, other, below(random, 2 ** 32));
      expect(hex(sketch), replay).toBe(hex(twin));
      expect(run(kind.reads, sketch, other, querySeed), replay).toBe(run(kind.reads, twin, other, querySeed));
    }
  });

  test('different writes show different changes', () => {
    const shown = [1, 2, 3, 4, 5, 6].map((seed) => {
      const sketch = kind.create(0, seededRandom(1));
      const savepoint = sketch.beginSavepoint();
      kind.writes[0](sketch, seededRandom(seed), null);
      return [String(savepoint.changes()), hex(sketch)];
    });
    for (const [changes, bytes] of shown) {
      expect(shown.filter((each) => each[0] === changes && each[1] !== bytes)).toEqual([]);
    }
  });

  test('a savepoint cannot be nested, and does nothing once it has ended', () => {
    const sketch = kind.create(0, seededRandom(1));
    const savepoint = sketch.beginSavepoint();
    expect(() => sketch.beginSavepoint()).toThrow('already has a savepoint');
    kind.writes[0](sketch, seededRandom(1), null);
    savepoint.commit();

    const committed = hex(sketch);
    savepoint.rollBack();
    expect(hex(sketch)).toBe(committed);
  });
});

test.each([
  [BloomFilter, 'words'],
  [CountingBloomFilter, 'counters'],
  [BinaryFuseFilter, 'fingerprints'],
  [GuavaBloomFilter, 'words'],
])('a rollback restores a filter whose memory was transferred (%#)', (type, part) => {
  const filter = KINDS.find((kind) => kind.type === type).create(0, seededRandom(1));
  const before = hex(filter);

  const savepoint = filter.beginSavepoint();
  (filter.toParts?.() ?? filter)[part].buffer.transfer();
  expect(savepoint.changes()).not.toEqual([]);
  savepoint.rollBack();
  expect(hex(filter)).toBe(before);
});

test.each([CountingBloomFilter, GuavaBloomFilter])('a structured clone of a filter has its array (%#)', (type) => {
  const filter = KINDS.find((kind) => kind.type === type).create(0, seededRandom(1));
  filter.add('a');
  expect(hex(new type(structuredClone(filter)))).toBe(hex(filter));
});

test.each([CountMinSketch, ConservativeCountMin])('a count-min sketch works behind a proxy (%#)', (type) => {
  const sketch = new Proxy(type.create({ width: 8, depth: 2 }), {});
  sketch.addMany(['a', 'a']);
  sketch.decay(0.5);
  expect(sketch.estimate('a')).toBe(1);
});

test('a write to a key that top() has returned during a savepoint does not reach the list', () => {
  const list = SpaceSaving.create({ capacity: 2 });
  list.add(Uint8Array.of(1));

  const savepoint = list.beginSavepoint();
  list.top()[0].key[0] = 2;
  savepoint.rollBack();
  expect(list.top()[0].key).toEqual(Uint8Array.of(1));
});

test('every exported class that can be registered has a savepoint, and is in the table', async () => {
  const registrable = new Set();
  for (const name of ['bloom', 'cms', 'hll', 'hashring']) {
    const manifest = new URL(`../node_modules/@dsys/${name}/package.json`, import.meta.url);
    for (const entry of Object.keys(JSON.parse(readFileSync(manifest, 'utf8')).exports)) {
      if (entry.endsWith('.json')) continue;
      for (const type of Object.values(await import(`@dsys/${name}${entry.slice(1)}`))) {
        if (type?.fromBytes && type.prototype?.toBytes && !type.prototype.hasLossyBytes) registrable.add(type);
      }
    }
  }

  expect([...registrable].filter((type) => !type.prototype.beginSavepoint)).toEqual([]);
  expect(registrable).toEqual(new Set(KINDS.map(({ type }) => type)));
});

test('in a service, a failed command and a query leave every sketch unchanged, and a command changes it', async () => {
  const create = () => KINDS.map((kind) => kind.create(0, seededRandom(1)));
  function write(sketches, seed: number): void {
    for (const [i, kind] of KINDS.entries()) kind.writes[0](sketches[i], seededRandom(seed), null);
  }

  const clock = new ManualClock(1_000_000);
  const { run } = virtualTime(clock, []);
  const sketches = create();
  let kept: object[] = [];
  const cluster = await run(
    testCluster({
      clock,
      types: Object.fromEntries(named.map(([name, { type }]) => [name, type])),
      state: { sketches, shared: [...sketches] },
      commands: {
        write: (state, seed) => write(state.sketches, seed),
        keep: (state) => void (kept = [...state.sketches]),
        writeKept: () => write(kept, 5),
        fail(state) {
          write(state.sketches, 2);
          write(state.shared, 3);
          throw new RangeError('refused');
        },
      },
      queries: {
        write: (state) => write(state.sketches, 4),
        bytes: (state) => state.sketches.map(hex),
      },
    }),
  );
  onTestFinished(() => run(cluster.close()));
  const db = await run(Promise.resolve(cluster.connect()));

  await run(db.call.write(1));
  await expect(run(db.call.fail())).rejects.toThrow('refused');
  await run(db.query.write());

  await run(db.call.keep());
  await expect(run(db.call.writeKept())).rejects.toThrow('the call that read it has ended');
  expect(() => write(kept, 6)).toThrow('the call that read it has ended');

  const twins = create();
  write(twins, 1);
  expect(await run(db.query.bytes())).toEqual(twins.map(hex));
});
