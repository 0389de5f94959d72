/**
 * Simulates a `replicate()` service with an alarm. Besides the usual faults, clients make wall clocks wrong, reset
 * `this.now`, and pause the alarm. The command must never run early, and every timer must fire once the faults stop.
 */
import { below, pick } from '@dsys/core';
import { isDiskError } from '@dsys/scenario-kit/life-cycle';
import type { ServiceEnv, ServiceInvariant, ServiceSystem, SimulateOptions } from '@dsys/sim';
import { defineService, NotApplied, type Service } from '../src/entry-points/service.ts';
import { replicateIn } from '../src/entry-points/service-testing.ts';

const EPOCH_MS = 1_800_000_000_000;
const BATCH = 3;
/** In the recovery phase, the time after which a timer counts as missed. */
const MAX_LATE_MS = 3_000;

interface Run {
  readonly now: number;
  readonly dueMs: number | null;
  readonly clockEpoch: number;
  readonly hasBacklog: boolean;
}

/** Only `fire` removes timers, so the time that led to a call is never below the earliest one that the call finds. */
const timersOf = (env: ServiceEnv) =>
  defineService({
    state: { timers: [] as number[] },
    commands: {
      set({ timers }, inMs: number, count: number) {
        for (let i = 0; i < count; i++) timers.push(this.now + inMs);
        timers.sort((a, b) => a - b);
      },
      fire({ timers }) {
        const due = timers.filter((timeMs) => timeMs <= this.now).length;
        const run: Run = {
          now: this.now,
          dueMs: timers[0] ?? null,
          clockEpoch: this.clockEpoch!,
          hasBacklog: due > BATCH,
        };
        env.note('fired', run);
        timers.splice(0, Math.min(due, BATCH));
      },
    },
    queries: { first: ({ timers }) => timers[0] },
    alarm: { command: 'fire', at: ({ timers }) => timers[0] },
  });

type Timers = ReturnType<typeof timersOf>;

interface Member {
  readonly db: Service<Timers['state'], Timers['commands'], Timers['queries'], unknown>;
  /** The error of the member's wall clock. */
  offsetMs: number;
  /** The earliest timer, from a live query. */
  firstMs: number | undefined;
  wallNow(): number;
}

type Op =
  | { readonly f: 'set'; readonly inMs: number; readonly count: number }
  | { readonly f: 'skew'; readonly offsetMs: number }
  | { readonly f: 'resetClock' | 'pauseAlarm' | 'resumeAlarm' };

const onTime: ServiceInvariant<Member, null> = {
  name: 'the alarm is never early',
  init: null,
  sometimes: ['a timer fires', 'a timer fires after a clock reset', 'a call leaves a backlog'],
  observe(state, event, report) {
    if (event.type !== 'noted') return state;

    const { now, dueMs, clockEpoch, hasBacklog } = event.value as Run;
    if (dueMs === null || now < dueMs) report.broken(`the command ran at ${now}, but the first timer was ${dueMs}`);
    report.sometimes('a timer fires');
    if (clockEpoch > 0) report.sometimes('a timer fires after a clock reset');
    if (hasBacklog) report.sometimes('a call leaves a backlog');
    return state;
  },
};

async function start(env: ServiceEnv): Promise<Member> {
  let member: Member | undefined;
  const clock = {
    now: () => env.clock.now(),
    wallNow: () => EPOCH_MS + env.clock.wallNow() + (member?.offsetMs ?? 0),
    wakeAfter: (ms: number, wake: () => void) => env.clock.wakeAfter(ms, wake),
    nextTurn: (turn: () => void) => env.clock.nextTurn(turn),
  };
  const nodeOptions = { snapshotAfterEntries: 50 };
  const db = await replicateIn({ ...env, clock }, { ...timersOf(env), nodeOptions }).catch((error: unknown) => {
    // The simulator restarts a node that exits. It treats any other error as a violation.
    if (!isDiskError(error)) throw error;
    return new Promise<never>(() => env.exit(String(error)));
  });
  db.on('closed', ({ error }) => env.exit(error?.message ?? 'closed'));

  member = { db, offsetMs: 0, firstMs: undefined, wallNow: clock.wallNow };
  void followFirstTimer(member, env.signal);
  return member;
}

async function followFirstTimer(member: Member, signal: AbortSignal): Promise<void> {
  try {
    for await (const firstMs of member.db.with({ signal, timeoutMs: 3_600_000 }).subscribe.first()) {
      member.firstMs = firstMs;
    }
  } catch (error) {
    if (!(error instanceof NotApplied && error.code === 'closed')) throw error;
  }
}

export const system: ServiceSystem<Member, Op> = {
  name: 'raft-alarm',
  nodes: ['n1', 'n2', 'n3'],
  start,
  invariants: [onTime],
  workload: {
    next(random, _client, _count, isPeaceful) {
      const set = { f: 'set', inMs: pick(random, [0, 50, 400, 3_000]), count: pick(random, [1, 1, 10]) } as const;
      if (isPeaceful) return pick<Op>(random, [set, { f: 'resumeAlarm' }]);
      if (below(random, 2) === 0) return set;

      const skew = { f: 'skew', offsetMs: pick(random, [0, 0, -20_000, -300, 300, 20_000]) } as const;
      const resume = { f: 'resumeAlarm' } as const;
      return pick<Op>(random, [
        skew,
        skew,
        skew,
        { f: 'resetClock' },
        { f: 'resetClock' },
        { f: 'pauseAlarm' },
        resume,
        resume,
      ]);
    },
    describe: ({ f, ...value }) => ({ f, value }),
    async ask(member, op) {
      if (op.f === 'set') {
        await member.db.call.set(op.inMs, op.count);
      } else if (op.f === 'skew') {
        member.offsetMs = op.offsetMs;
      } else {
        await member.db[op.f]();
      }
      return { type: 'ok' };
    },
  },
  checkAfterRecovery({ nodes }) {
    const leader = [...nodes.values()].find(({ id, service }) => service?.db.leader === id)?.service;
    if (!leader) return 'no member leads';

    const lateMs = leader.wallNow() - (leader.firstMs ?? Number.POSITIVE_INFINITY);
    if (lateMs > MAX_LATE_MS) return `a timer is ${lateMs} ms late`;
    return leader.db.health().warnings.find(({ code }) => code.startsWith('alarm'))?.detail ?? null;
  },
};

export const options: Omit<SimulateOptions, 'seed'> = {
  scaleUs: 500_000,
  maxUs: 30_000_000,
  recoveryUs: 40_000_000,
  clients: 3,
  thinkUs: 300_000,
  recoveryThinkUs: 2_000_000,
  tolerated: { spacing: [200, 400, 800] },
};

export const minimumActivity = { acknowledged: 100, faultKinds: 1 };
