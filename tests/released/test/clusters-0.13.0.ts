/** The applications of the samples that are new in `vectors/0.13.0/data`. */
import { CountMinTopK, SpaceSaving } from '@dsys/cms';
import { BloomFilter, CountMinSketch, HyperLogLog } from './api.ts';
import { toJson, valueOfEveryType } from './clusters-0.1.0.ts';
import { Tally } from './clusters-0.12.0.ts';

/** An interval at which no periodic state check runs during a test, so that only digests verify the latest calls. */
export const NO_PERIODIC_CHECK = { checkIntervalMs: 3_600_000 };

/** A class of the application's own with a savepoint. */
class Gauge extends Tally {
  static override fromBytes(stored: Uint8Array): Gauge {
    return Object.assign(new Gauge(), Tally.fromBytes(stored));
  }

  beginSavepoint() {
    const { count } = this;
    return {
      commit(): void {},
      rollBack: (): void => void Object.assign(this, { count }),
      changes: () => (this.count === count ? [] : [this.count]),
    };
  }
}

const newTargets = () => ({
  record: { a: 0 } as Record<string, unknown>,
  list: [3, 1, 2, 5, 4],
  table: new Map<unknown, { count: number }>([['a', { count: 0 }]]),
  set: new Set<unknown>(),
  date: new Date(0),
  bytes: new Uint8Array(300),
  instances: {
    tally: new Tally(),
    gauge: new Gauge(),
    hll: HyperLogLog.create({ precision: 10 }),
    bloom: BloomFilter.forItems({ expected: 20, falsePositiveRate: 0.01 }),
    cms: CountMinSketch.create({ width: 64, depth: 3 }),
    spaceSaving: SpaceSaving.create({ capacity: 4 }),
    topK: CountMinTopK.create({ k: 4, width: 64, depth: 3 }),
  },
});
type Targets = ReturnType<typeof newTargets>;

/** What a write does depends on `n`. */
type Writes = Readonly<Record<string, (targets: Targets, n: number) => unknown>>;

const PLAIN_WRITES: Writes = {
  property: ({ record }, n) => Object.assign(record, { a: n, fraction: n / 7, text: `äß€😀 ${n}`, big: BigInt(n) }),
  deletion: ({ record }, n) => Object.assign(record, { [`key ${n}`]: null }) && delete record[`key ${n}`],
  insertion: ({ record }, n) => Object.assign(record, { inserted: { n, typed: valueOfEveryType() } }),
  link: ({ record, table, list }, n) => Object.assign(record, { link: n % 2 === 0 ? table.get('a') : list }),
  element: ({ list }, n) => list.fill(n, 0, 1),
  push: ({ list }, n) => list.push(n, n + 1),
  splice: ({ list }, n) => list.splice(1, 2, n),
  shift: ({ list }, n) => list.unshift(list.shift()! + list.pop()! + n),
  sort: ({ list }, n) => list.sort((a, b) => (n % 2 === 0 ? a - b : b - a)),
  mapEntry: ({ table }, n) => table.set(n, { count: n }).set('gone', { count: 0 }).delete('gone'),
  mapValue: ({ table }, n) => Object.assign(table.get('a')!, { count: n }),
  setElements: ({ set }, n) => set.clear() ?? set.add(n).add('gone').delete('gone'),
  date: ({ date }, n) => date.setTime(n),
  bytes: ({ bytes }, n) => bytes.fill(n, 100, 110),
};

/** The digests of level 7 miss these writes. */
const INSTANCE_WRITES: Writes = {
  withoutSavepoint: ({ instances }, n) => Object.assign(instances.tally, { count: n }),
  withSavepoint: ({ instances }, n) => Object.assign(instances.gauge, { count: n }),
  newInstance: ({ instances }, n) => Object.assign(instances, { tally: Object.assign(new Tally(), { count: n + 1 }) }),
  hll: ({ instances }, n) => instances.hll.add(`${n}`),
  bloom: ({ instances }, n) => instances.bloom.add(`${n}`),
  cms: ({ instances }, n) => instances.cms.add(`${n}`),
  spaceSaving: ({ instances }, n) => instances.spaceSaving.add(`${n}`),
  topK: ({ instances }, n) => instances.topK.add(`${n}`),
};

/** It fails at level 7. */
const TEMPORAL_WRITES: Writes = {
  temporal: ({ record }, n) => Object.assign(record, { day: new Temporal.PlainDate(2030, 1, n) }),
};

const WRITES: Writes = { ...PLAIN_WRITES, ...INSTANCE_WRITES, ...TEMPORAL_WRITES };

export const KINDS_OF_WRITE: readonly string[] = Object.keys(WRITES);

/** Returns the kinds of write that the digests of a format level cover. */
export const digestedAt = (level: number): readonly string[] => Object.keys(level === 7 ? PLAIN_WRITES : WRITES);

/**
 * Returns an application with every kind of write. The kind `edited` writes another value, as after an edit. The edit spares
 * calls with `n = 1`, because those precede the samples' state check, which would detect it without digests.
 */
export const everyWrite = (edited?: string) => ({
  types: {
    gauge: Gauge,
    tally: Tally,
    hll: HyperLogLog,
    bloom: BloomFilter,
    cms: CountMinSketch,
    spaceSaving: SpaceSaving,
    topK: CountMinTopK,
  },
  state: newTargets(),
  commands: {
    write(targets: Targets, kind: string, n: number, isFailing: boolean): void {
      WRITES[kind]!(targets, kind === edited && n > 1 ? n + 1 : n);
      if (isFailing) throw new Error('on purpose');
    },
  },
  queries: {
    contents: ({ instances, ...plain }: Targets) =>
      toJson({ ...plain, instances: Object.values(instances).map((instance) => instance.toBytes().toHex()) }),
  },
});

/** Stores its arguments and the command's time. It returns them too, so that a session has them as its last result. */
export const DIARY = {
  state: { entries: [] as unknown[] },
  commands: {
    note({ entries }: { entries: unknown[] }, values: unknown): unknown {
      entries.push(values, Temporal.Now.instant(), Temporal.Now.zonedDateTimeISO('UTC'));
      return values;
    },
  },
  queries: { entries: ({ entries }: { entries: unknown[] }) => entries },
};

/** Returns values of all eight classes, with extreme ones, other calendars, and an object that occurs twice. */
export function temporalValues(): unknown {
  const shared = new Temporal.PlainDate(2030, 1, 31);
  return [
    [new Temporal.Instant(1_700_000_000_123_456_789n), new Temporal.Instant(-(864n * 10n ** 19n))],
    ['Europe/Berlin', '+05:45', 'UTC'].map((zone) => new Temporal.ZonedDateTime(1_600_000_000_000_000_001n, zone)),
    [shared, new Temporal.PlainDate(-271_821, 4, 19), shared.withCalendar('gregory')],
    [new Temporal.PlainTime(23, 59, 59, 999, 999, 999), new Temporal.PlainDateTime(2024, 2, 29, 12, 30, 15, 1, 2, 3)],
    [new Temporal.PlainYearMonth(2030, 12), new Temporal.PlainMonthDay(2, 29)],
    [new Temporal.Duration(1, 2, 3, 4, 5, 6, 7, 8, 9, 10), Temporal.Duration.from({ minutes: -90 })],
    [new Temporal.PlainYearMonth(2030, 2, 'iso8601', 15), new Temporal.PlainMonthDay(2, 3, 'hebrew', 2001)],
    new Map([[shared, new Set([new Temporal.Duration()])]]),
  ];
}
