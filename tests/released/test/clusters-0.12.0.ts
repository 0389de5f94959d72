/** The applications of the samples that are new in `vectors/0.12.0/data`. */
import { defineService } from '@dsys/raft/service';
import * as current from './api.ts';
import { bytes, text } from './clusters-0.0.0-beta.ts';
import { toJson } from './clusters-0.1.0.ts';

/** A registered class of the application's own. */
export class Tally {
  count = 0;

  static fromBytes(stored: Uint8Array): Tally {
    return Object.assign(new Tally(), { count: Number(text(stored)) });
  }

  toBytes(): Uint8Array {
    return bytes(`${this.count}`);
  }
}

interface Plan {
  seats: number;
}

interface EdgeCases {
  readonly sketches: readonly (current.HyperLogLog | current.BloomFilter | current.CountMinSketch)[];
  readonly tally: Tally;
  readonly account: { balance: number; note?: string };
  readonly list: number[];
  readonly table: Map<string, number>;
  readonly plans: Plan[];
  /** What the commands have observed. */
  readonly seen: unknown[];
}

function failIf(isFailing: boolean): void {
  if (isFailing) throw new Error('on purpose');
}

function changeInstances({ sketches, tally }: EdgeCases, key: string): void {
  for (const sketch of sketches) sketch.add(key);
  tally.count++;
}

/**
 * Returns an application whose commands depend on the rules of their format level. Each member needs its own, because
 * a command can change the constant in it, which members in separate processes do not share.
 */
export function edgeCases({ BloomFilter, CountMinSketch, HyperLogLog, original }: typeof current = current) {
  const FREE: Plan = { seats: 1 };

  return {
    types: { hll: HyperLogLog, bloom: BloomFilter, cms: CountMinSketch, tally: Tally },
    state: {
      sketches: [
        HyperLogLog.create({ precision: 5 }),
        BloomFilter.forItems({ expected: 20, falsePositiveRate: 0.01 }),
        CountMinSketch.create({ width: 16, depth: 3 }),
      ],
      tally: new Tally(),
      account: { balance: 0 },
      list: [0],
      table: new Map(),
      plans: [],
      seen: [],
    } as EdgeCases,

    commands: {
      deposit(state: EdgeCases, cents: number, isFailing: boolean): void {
        state.account.balance += cents;
        failIf(isFailing);
      },

      changeInstances(state: EdgeCases, key: string, isFailing: boolean): void {
        changeInstances(state, key);
        state.seen.push(key);
        failIf(isFailing);
      },

      writeThroughOriginal(state: EdgeCases, key: string, isFailing: boolean): void {
        const { account, table } = original(state);
        account.balance += 100;
        table.set(key, table.size);
        state.seen.push(key, account === state.account);
        failIf(isFailing);
      },

      callOriginalAfterChange(state: EdgeCases): void {
        state.list.push(1);
        try {
          original(state);
        } catch (error) {
          state.seen.push(`${error}`);
        }
      },

      insertConstant(state: EdgeCases, isAfterOriginal: boolean): void {
        if (isAfterOriginal) original(state);
        state.plans.push(FREE);
      },

      /** If the state has the constant itself, this changes all plans that share it, and those that are inserted later. */
      addSeat({ plans }: EdgeCases, index: number): void {
        plans[index]!.seats++;
      },

      writeToHeirs(state: EdgeCases, key: string, isFailing: boolean): void {
        const [account, list] = [Object.create(state.account), Object.create(state.list)];
        account.balance += 1_000;
        account.note = key;
        list[0]++;
        state.seen.push(Object.keys(account), Object.keys(list), account.balance, state.account.balance);
        failIf(isFailing);
      },

      /** These fields are the same in every time zone. */
      readTimeWithoutZone({ seen }: EdgeCases): void {
        const { Now } = Temporal;
        seen.push(Now.zonedDateTimeISO().epochMilliseconds, Now.plainDateTimeISO().millisecond);
        seen.push(Now.plainTimeISO().second, Now.plainDateISO().daysInWeek, typeof Now.timeZoneId());
      },

      storeInstant({ seen }: EdgeCases): void {
        seen.push(Temporal.Instant.fromEpochMilliseconds(0));
      },

      returnInstant({ seen }: EdgeCases): unknown {
        seen.push('returned an instant');
        return Temporal.Instant.fromEpochMilliseconds(0);
      },
    },

    queries: {
      contents: contentsOfEdgeCases,
      /** Only for PBFT, whose log has the queries too. */
      changeInstancesInQuery: changeInstances,
    },
  };
}

export function contentsOfEdgeCases({ sketches, tally, ...plain }: EdgeCases): unknown {
  return toJson({ ...plain, tally: tally.count, sketches: sketches.map((sketch) => sketch.toBytes().toHex()) });
}

type Commands = ReturnType<typeof edgeCases>['commands'];
type Call = readonly [command: keyof Commands, ...args: unknown[]];

const CALLS: readonly Call[] = [
  ['deposit', 1, false],
  ['deposit', 10, true],
  ['changeInstances', 'instances, succeeded', false],
  ['changeInstances', 'instances, failed', true],
  ['writeThroughOriginal', 'original, succeeded', false],
  ['writeThroughOriginal', 'original, failed', true],
  ['callOriginalAfterChange'],
  ['insertConstant', false],
  ['insertConstant', true],
  ['insertConstant', true],
  ['addSeat', 1],
  ['insertConstant', false],
  ['writeToHeirs', 'heirs, succeeded', false],
  ['writeToHeirs', 'heirs, failed', true],
  ['returnInstant'],
  ['readTimeWithoutZone'],
  ['storeInstant'],
];

/** Makes all calls, and returns their outcomes. */
export async function callEdgeCases(call: Record<keyof Commands, (...args: never[]) => Promise<unknown>>) {
  const outcomes: string[] = [];
  for (const [command, ...args] of CALLS) {
    const outcome = await call[command](...(args as never[])).then(() => 'ok', String);
    outcomes.push(`${command}(${args.join(', ')}): ${outcome}`);
  }
  return outcomes;
}

/** The alarm releases each hold as soon as it has been placed. */
export const HOLDS = defineService({
  state: { holds: [] as { seat: string; until: number }[] },
  commands: {
    hold(state, seat: string): void {
      state.holds.push({ seat, until: this.now });
    },
    expire(state): void {
      state.holds = state.holds.filter(({ until }) => until > this.now);
    },
  },
  queries: { seats: ({ holds }) => holds.map(({ seat }) => seat) },
  alarm: { command: 'expire', at: ({ holds }) => holds[0]?.until },
});

/** The simulated service of the saved run. It uses none of our protocols, so a fix to one leaves the run valid. */
export const REGISTER = {
  name: 'register',
  nodes: ['n1'],
  async start({ storage }) {
    let value: string | null = null;
    for await (const record of storage.load()) value = text(record.bytes);
    return {
      read: () => value,
      async write(next: string): Promise<void> {
        await storage.append([bytes(next)]);
        value = next;
      },
    };
  },
  workload: {
    next: (_random, client, count) => (count % 2 === 0 ? { f: 'write', value: `${client}.${count}` } : { f: 'read' }),
    describe: (operation) => operation,
    async ask(service, { f, value }) {
      if (f === 'read') return { type: 'ok', value: service.read() };
      return service.write(value).then(
        () => ({ type: 'ok' }),
        () => ({ type: 'info' }),
      );
    },
  },
};
