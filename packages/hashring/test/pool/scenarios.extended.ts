/**
 * The health rules against an imperfect user, in virtual time and with default options. Three servers get 100 calls a
 * second for a minute, half of them idempotent. A fault lasts from 10 s to 40 s. Each scenario bounds three counts:
 *
 * - *lost*: calls that failed, although a server that they may use would have answered in time.
 * - *wrong*: ejections of healthy servers.
 * - *slow*: calls that took over a second. Without this bound, a pool could pass by never ejecting.
 *
 * `recovery.extended.ts` has the scenarios in which servers run out of capacity.
 *
 * `DSYS_SEED` selects the traffic. The bounds leave a margin above the worst of at least five seeds.
 */
import { describe, expect, test } from 'vitest';
import { openPool } from '../../src/pool/index.ts';
import { errorWith, never, TICK_MS, TickClock } from './clock.ts';
import { randomOf } from './harness.ts';

const SEED = Number(process.env['DSYS_SEED'] ?? 1);
const REPLAY = `replay: DSYS_SEED=${SEED} DSYS_SCALE=1 DSYS_PART=extended npx vitest run test/pool/scenarios.extended.ts`;
const [FAULT_START_MS, FAULT_END_MS, TRAFFIC_END_MS, END_MS] = [10_000, 40_000, 60_000, 67_000];
const MODES = [
  { hasProbe: true, failover: true },
  { hasProbe: true, failover: false },
  { hasProbe: false, failover: true },
  { hasProbe: false, failover: false },
];

/** A server's delay in milliseconds, or a failure. An error response fails a probe, but is a call's result. */
type Reply = number | 'reset' | 'hang' | 'error response';
type Random = (below: number) => number;
/** One number for each of the modes, in their order. */
type Bounds = readonly [number, number, number, number];

interface Client {
  readonly id: string;
  readonly openedMs: number;
}

interface Request extends Client {
  readonly nowMs: number;
  /** Undefined for a probe. */
  readonly key: string | undefined;
  /** True for a random half of the calls. */
  readonly isUnlucky: boolean;
}

interface Scenario {
  /** The IDs of the servers that may be ejected. */
  readonly faulty?: string;
  /** Returns the reply, or undefined for a healthy one. */
  reply(request: Request): Reply | undefined;
  /** Returns the keys of additional calls during the fault. */
  extraKeys?(nowMs: number, random: Random): string[];
  /** The IDs of servers that are listed when the fault starts. */
  readonly added?: string;
  readonly callGapMs?: number;
  readonly hasOneKey?: boolean;
  /** Whether each server answers its calls and probes one at a time, 200 a second. */
  readonly hasQueue?: boolean;
  /** The callers' own timeout. */
  readonly deadlineMs?: number;
}

const isFaultTime = (nowMs: number): boolean => nowMs >= FAULT_START_MS && nowMs < FAULT_END_MS;
const faultOf = (faulty: string, reply: Scenario['reply']): Scenario => ({
  faulty,
  reply: (request) => (faulty.includes(request.id) && isFaultTime(request.nowMs) ? reply(request) : undefined),
});
const killed = faultOf('a', () => 'reset');
const hanging = faultOf('a', ({ key }) => (key ? 'hang' : undefined));
/** Keys that fail on every server. A user requests each three times, every two seconds. */
const badKeys = (count: number, reply: Reply): Scenario => ({
  reply: ({ key }) => (key?.startsWith('bad') ? reply : undefined),
  extraKeys: (nowMs) => Array.from({ length: nowMs % 2_000 === 0 ? 3 * count : 0 }, (_, i) => `bad-${i % count}`),
});
/** Keys that fail on every server, and get 20 calls a second. All other keys together get ten. */
const busyBadKeys = (count: number): Scenario => ({
  ...badKeys(count, 'reset'),
  callGapMs: 100,
  extraKeys: (nowMs, random) => (nowMs % 50 === 0 ? [`bad-${random(count)}`] : []),
});
/** Each server is down for 5 s in turn. */
const rollingRestart = (reply: Reply): Scenario =>
  faultOf('abc', ({ id, nowMs }) =>
    Math.floor((nowMs - FAULT_START_MS) / 5_000) === 2 * 'abc'.indexOf(id) ? reply : undefined,
  );
/** Adds 20 calls a second that hang on every server. */
const withHangingKeys = (count: number, scenario: Scenario): Scenario => ({
  ...scenario,
  reply: (request) => scenario.reply(request) ?? (request.key?.startsWith('bad') ? 'hang' : undefined),
  extraKeys: (nowMs, random) => (nowMs % 50 === 0 ? [`bad-${random(count)}`] : []),
});
/** Server a is killed, and the others stall for 3 s. They answer in `delayMs` otherwise. */
const stallAfterKill = (delayMs: number): Scenario =>
  faultOf('abc', ({ id, key, nowMs }) => {
    if (id === 'a') return 'reset';
    if (nowMs >= 15_000 && nowMs < 18_000) return 'hang';
    return key ? delayMs : undefined;
  });

const SCENARIOS = {
  'a server is killed': killed,
  'a server is paused': faultOf('a', ({ nowMs }) => FAULT_END_MS - nowMs),
  'a server answers calls too late': faultOf('a', ({ key }) => (key ? 2_500 : undefined)),
  'a server hangs on calls': hanging,
  'a server hangs, and callers wait 500 ms': { ...hanging, deadlineMs: 500 },
  'a server fails half of its calls': faultOf('a', ({ isUnlucky }) => (isUnlucky ? 'reset' : undefined)),
  'a server flaps every 3 s': faultOf('a', ({ nowMs }) =>
    (nowMs - FAULT_START_MS) % 6_000 < 3_000 ? 'reset' : undefined,
  ),
  'a connection becomes half-open': {
    faulty: 'a',
    reply: ({ id, openedMs, nowMs }) =>
      id === 'a' && openedMs < FAULT_START_MS && nowMs >= FAULT_START_MS ? 'hang' : undefined,
  },
  'a client reconnects for 150 ms': {
    reply: ({ id, nowMs }) => (id === 'a' && isFaultTime(nowMs) && nowMs < FAULT_START_MS + 150 ? 'reset' : undefined),
  },
  'four new servers start slowly': { ...faultOf('defg', () => 'reset'), added: 'defg' },
  'all servers are killed': faultOf('abc', () => 'reset'),
  'all servers answer calls too late': faultOf('abc', ({ key }) => (key ? 2_500 : undefined)),
  'all probes fail': faultOf('abc', ({ key }) => (key ? undefined : 'reset')),
  'all servers hang': faultOf('abc', () => 'hang'),
  'two servers are killed': faultOf('ab', () => 'reset'),
  'two servers hang': faultOf('ab', () => 'hang'),
  'the servers restart in turn': rollingRestart('reset'),
  'the servers hang in turn': rollingRestart('hang'),
  'two servers hang, and the third takes 1.4 s': {
    faulty: 'ab',
    reply: ({ id, key, nowMs }) => (isFaultTime(nowMs) && id !== 'c' ? 'hang' : key ? 1_400 : undefined),
  },
  'a server is killed, and the others stall': stallAfterKill(5),
  'a server is killed, and the others stall and take 1.4 s': stallAfterKill(1_400),
  'all servers lose their database, and only one reconnects': faultOf('abc', ({ id, nowMs }) =>
    id !== 'c' || nowMs < 20_000 ? 'error response' : undefined,
  ),
  'the servers warm up one after another': {
    faulty: 'abc',
    reply: ({ id, nowMs }) => (nowMs < 10_000 * (1 + 'abc'.indexOf(id)) ? 'error response' : undefined),
  },
  'one key hangs, and two servers are killed': {
    ...withHangingKeys(
      1,
      faultOf('ab', () => 'reset'),
    ),
    callGapMs: 200,
  },
  'one key hangs, and the servers restart in turn': withHangingKeys(1, rollingRestart('reset')),
  'many keys hang, and a server hangs': withHangingKeys(
    1_000,
    faultOf('a', () => 'hang'),
  ),
  'one key fails': badKeys(1, 'reset'),
  'ten keys fail': badKeys(10, 'reset'),
  'ten keys hang': badKeys(10, 'hang'),
  'ten keys fail in 5 % of the calls': {
    ...badKeys(10, 'reset'),
    extraKeys: (_, random) => (random(19) === 0 ? [`bad-${random(10)}`] : []),
  },
  'one key fails in most calls': busyBadKeys(1),
  '30 keys fail in most calls': busyBadKeys(30),
  'a burst queues 4 s of work': {
    hasQueue: true,
    reply: () => undefined,
    extraKeys: (nowMs) => Array.from({ length: nowMs === FAULT_START_MS ? 2_400 : 0 }, (_, i) => `burst-${i}`),
  },
  'a server is killed at one call a second': { ...killed, callGapMs: 1_000 },
  'one key fails at one call a second': { ...badKeys(1, 'reset'), callGapMs: 1_000 },
  'the owner of the only key is killed': { ...killed, hasOneKey: true },
} satisfies Record<string, Scenario>;

/** A count without bounds must be 0. */
const BOUNDS: Record<keyof typeof SCENARIOS, { lost?: Bounds; wrong?: Bounds; slow?: Bounds }> = {
  'a server is killed': { lost: [30, 110, 40, 90] },
  'a server is paused': { lost: [70, 170, 80, 530], slow: [120, 120, 130, 130] },
  'a server answers calls too late': { lost: [200, 170, 200, 650], slow: [360, 360, 360, 360] },
  'a server hangs on calls': { lost: [70, 210, 80, 450], slow: [130, 130, 130, 130] },
  'a server hangs, and callers wait 500 ms': { lost: [70, 70, 70, 190] },
  'a server fails half of its calls': { lost: [60, 0, 50, 0] },
  'a server flaps every 3 s': { lost: [80, 350, 70, 170] },
  'a connection becomes half-open': { lost: [70, 500, 80, 850], slow: [120, 120, 130, 130] },
  'a client reconnects for 150 ms': { lost: [7, 0, 7, 0] },
  'four new servers start slowly': { lost: [0, 130, 60, 170] },
  'all servers are killed': { lost: [280, 250, 230, 230] },
  'all servers answer calls too late': { lost: [0, 200, 1500, 1500], slow: [3150, 2410, 640, 580] },
  'all probes fail': { lost: [120, 120, 0, 0] },
  'all servers hang': { lost: [230, 230, 1400, 1400], slow: [330, 330, 330, 330] },
  'two servers are killed': { lost: [40, 160, 50, 160] },
  'two servers hang': { lost: [120, 160, 120, 950], slow: [230, 230, 230, 230] },
  'the servers restart in turn': { lost: [70, 240, 70, 370] },
  'the servers hang in turn': { lost: [190, 380, 190, 390], slow: [320, 320, 330, 330] },
  'two servers hang, and the third takes 1.4 s': { lost: [190, 300, 200, 1210], slow: [6190, 4240, 6190, 3440] },
  'a server is killed, and the others stall': { lost: [250, 220, 160, 140], slow: [290, 220, 290, 220] },
  // Calls that take over half of the timeout look like a long queue, so the throttle outlasts the stall.
  'a server is killed, and the others stall and take 1.4 s': {
    lost: [860, 90, 1010, 80],
    slow: [2380, 2130, 2340, 2130],
  },
  // Without a probe, the pool cannot see error responses.
  'all servers lose their database, and only one reconnects': { lost: [90, 0, 1560, 0] },
  'the servers warm up one after another': { lost: [130, 0, 1200, 0] },
  'one key hangs, and two servers are killed': { lost: [10, 20, 20, 30], slow: [630, 0, 630, 0] },
  'one key hangs, and the servers restart in turn': { lost: [60, 220, 70, 340], slow: [630, 490, 630, 470] },
  'many keys hang, and a server hangs': { lost: [120, 80, 120, 460], slow: [740, 550, 740, 550] },
  'one key fails': {},
  'ten keys fail': {},
  'ten keys hang': { slow: [480, 480, 480, 480] },
  'ten keys fail in 5 % of the calls': {},
  'one key fails in most calls': { lost: [0, 0, 0, 130], wrong: [0, 0, 4, 4] },
  // A round without a good call looks the same as on a node that fails every call.
  '30 keys fail in most calls': { lost: [0, 80, 350, 250], wrong: [6, 10, 12, 12] },
  // The last server to become slow takes the others' retries until then.
  'a burst queues 4 s of work': { lost: [110, 0, 110, 0], slow: [2600, 2280, 2600, 2280] },
  'a server is killed at one call a second': { lost: [4, 3, 8, 10] },
  'one key fails at one call a second': { lost: [0, 0, 6, 10], wrong: [0, 0, 7, 6] },
  'the owner of the only key is killed': { lost: [60, 210, 50, 180] },
};

async function simulate(scenario: Scenario, { hasProbe, failover }: (typeof MODES)[number]) {
  const { faulty = '', added = '', callGapMs = TICK_MS, deadlineMs } = scenario;
  const random = randomOf(SEED);
  const clock = new TickClock();
  const reset = errorWith('ECONNRESET');
  const busyUntilMs = new Map<string, number>();
  const counts = { lost: 0, wrong: 0, slow: 0 };
  const violations = new Set<string>();
  let ids = ['a', 'b', 'c'];
  let unsettled = 0;

  function replyOf({ id, openedMs }: Client, key?: string, isUnlucky = false): Reply {
    const { nowMs } = clock;
    return (
      scenario.reply({ id, openedMs, nowMs, key, isUnlucky }) ?? 5 + Math.max(0, (busyUntilMs.get(id) ?? 0) - nowMs)
    );
  }
  function serve(client: Client, key?: string, isUnlucky = false): Promise<unknown> {
    const reply = replyOf(client, key, isUnlucky);
    if (reply === 'error response') return Promise.resolve(false);
    if (reply === 'hang') return never();
    if (reply === 'reset') return new Promise((_, reject) => clock.wakeAfter(5, () => reject(reset)));
    if (scenario.hasQueue) busyUntilMs.set(client.id, clock.nowMs + reply);
    return new Promise((resolve) => clock.wakeAfter(reply, resolve));
  }
  const pool = openPool({
    nodes: ids,
    open: (id): Client => ({ id, openedMs: clock.nowMs }),
    probe: hasProbe ? (client) => serve(client) : undefined,
    failover,
    clock,
  });
  pool.on('eject', ({ node }) => {
    if (!faulty.includes(node)) counts.wrong++;
  });

  async function call(key: string): Promise<void> {
    const [startMs, owner, idempotent, isUnlucky] = [clock.nowMs, pool.owner(key)!, random(2) === 0, random(2) === 0];
    const couldBeServed = (failover ? ids : [owner])
      .map((id) => replyOf({ id, openedMs: startMs }, key, isUnlucky))
      .some((reply) => typeof reply === 'number' && reply < 2_000);
    const caller = deadlineMs === undefined ? undefined : new AbortController();
    const cancel = caller && clock.wakeAfter(deadlineMs!, () => caller.abort(new DOMException('late', 'TimeoutError')));
    let sends = 0;
    function send(client: Client): Promise<unknown> {
      sends++;
      if (sends > 1 && !idempotent) violations.add('a call that is not idempotent was sent twice');
      if (!failover && client.id !== pool.owner(key)) violations.add('a call left its owner');
      return serve(client, key, isUnlucky);
    }
    unsettled++;
    const result = await pool.run(key, send, { idempotent, signal: caller?.signal }).catch(() => false);
    if (result === false && couldBeServed) counts.lost++;
    unsettled--;
    cancel?.();
    if (clock.nowMs - startMs > 1_000) counts.slow++;
  }

  const keys = Array.from({ length: 3_000 }, (_, i) => `key-${i}`);
  const owners = keys.map((key) => pool.owner(key));
  while (clock.nowMs < END_MS) {
    await clock.tick();
    const { nowMs } = clock;
    if (added && nowMs === FAULT_START_MS) {
      ids = [...ids, ...added];
      pool.setNodes(ids);
    }
    if (nowMs <= TRAFFIC_END_MS && nowMs % callGapMs === 0) {
      const i = scenario.hasOneKey ? owners.indexOf('a') : random(keys.length);
      if (!added && pool.owner(keys[i]!) !== owners[i]) violations.add("health changed a key's owner");
      void call(keys[i]!);
    }
    if (isFaultTime(nowMs)) for (const key of scenario.extraKeys?.(nowMs, random) ?? []) void call(key);
  }
  if (unsettled > 0) violations.add('a call never ended');
  return { counts, violations: [...violations] };
}

describe.each(Object.keys(SCENARIOS) as (keyof typeof SCENARIOS)[])('if %s', (name) => {
  test.each(MODES)('the counts stay in bounds (probe: $hasProbe, failover: $failover)', async (mode) => {
    const { counts, violations } = await simulate(SCENARIOS[name], mode);
    expect(violations, REPLAY).toEqual([]);
    for (const count of ['lost', 'wrong', 'slow'] as const)
      expect
        .soft(counts[count], `${count}; ${REPLAY}`)
        .toBeLessThanOrEqual(BOUNDS[name][count]?.[MODES.indexOf(mode)] ?? 0);
  });
});
