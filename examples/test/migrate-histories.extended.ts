/** Deploys the fenced client among plain ones, moves from 3 to 4 to 3 Redis servers under faults, and checks the history. */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type HistoryEvent, ILLEGAL, linearizable, type Model } from '@dsys/check';
import { Random } from '@dsys/codec/testing';
import { Bundles, describeWith, REDIS } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { LAYOUT_KEY, SCRIPTS } from '../hash-ring/migrate/redis-scripts.ts';
import { delaying, type Fleet, gate, losingReplies, POLLING, pausedMove, startFleet } from './migrate-fleet.ts';

type Command = [name: string, ...args: (string | number)[]];
type Client = { run(name: string, key: string, ...args: (string | number)[]): Promise<unknown>; close(): void };
type State = readonly [value: string | null, expiresAtMs: number];

const seed = Number(process.env['DSYS_SEED'] ?? 1);
const RINGS = ['abc', 'abcd', 'bcd'];
/** The first letter is the type: a string, a counter or a hash. */
const KEYS = Array.from({ length: 1_500 }, (_, i) => `${'sch'[i % 3]}:${i}`);
const ABSENT: State = [null, 0];

function apply(state: State, [name, argument, option, atMs]: Command): [reply: unknown, next: State] {
  const [value] = state;
  if (name === 'GET' || name === 'HGET') return [value, state];
  if (name === 'DEL') return [value === null ? 0 : 1, ABSENT];
  if (name === 'INCR' || name === 'HINCRBY') return [Number(value) + 1, [String(Number(value) + 1), 0]];
  if (option === 'NX' && value !== null) return [null, state];
  return ['OK', [String(argument), Number(atMs ?? 0)]];
}

/** One Redis key. A value is present before its expiry and absent after it. A call that spans the expiry may see either. */
const REDIS_KEY: Model<State> = {
  name: 'Redis key',
  init: ABSENT,
  step(state, { input, output }) {
    if (output === undefined) return apply(state, input as Command)[1];
    const { reply, startMs, endMs } = output as { reply: unknown; startMs: number; endMs: number };
    const [, expiresAtMs] = state;
    const views = [];
    if (expiresAtMs === 0 || startMs <= expiresAtMs) views.push(state);
    if (expiresAtMs !== 0 && endMs >= expiresAtMs) views.push(ABSENT);
    return views.map((view) => apply(view, input as Command)).find(([each]) => each === reply)?.[1] ?? ILLEGAL;
  },
};

class Workload {
  readonly history: HistoryEvent[] = [];
  readonly random = new Random(seed);
  calls = 0;
  lostReplies = 0;

  async call(client: Client, key: string, command: Command): Promise<void> {
    const [name, ...args] = command;
    const event = { process: this.calls++, f: name, key };
    const startMs = Date.now();
    this.history.push({ ...event, type: 'invoke', value: command });
    try {
      const reply = await client.run(name, key, ...args);
      this.history.push({ ...event, type: 'ok', value: { reply, startMs, endMs: Date.now() } });
    } catch (error) {
      if (error.code !== 'outcome-unknown') throw error;
      this.lostReplies++;
      this.history.push({ ...event, type: 'info' });
    }
  }

  read(key: string): Command {
    return key[0] === 'h' ? ['HGET', 'field'] : ['GET'];
  }

  write(key: string, maxTtlMs: number): Command {
    if (key[0] === 'c') return ['INCR'];
    if (key[0] === 'h') return ['HINCRBY', 'field', 1];
    const options = this.random.pick([[], ['NX'], ['PXAT', Date.now() + 1 + this.random.below(maxTtlMs)]]);
    return ['SET', `v${this.calls}`, ...options];
  }

  /** Makes random calls until the returned function is called, which also closes the client. */
  start(client: Client, keys: string[]): () => Promise<void> {
    let isRunning = true;
    const running = (async () => {
      while (isRunning) {
        const key = this.random.pick(keys);
        const write = this.write(key, 200);
        await this.call(client, key, this.random.pick([this.read(key), this.read(key), write, write, ['DEL']]));
        await sleep(this.random.below(10));
      }
    })();
    const stop = async () => {
      isRunning = false;
      await running.finally(() => client.close());
    };
    onTestFinished(stop);
    return stop;
  }

  async waitForCalls(count = 60): Promise<void> {
    const goal = this.calls + count;
    await expect.poll(() => this.calls, POLLING).toBeGreaterThan(goal);
  }
}

/** What a service has before it deploys the example: a ring, and one connection per server. */
function plainClient(fleet: Fleet): Client {
  const ring = fleet.ringOf(RINGS[0]!);
  const connections = new Map(ring.nodes.map(({ id, address }) => [id, new Redis(`redis://${address}`)]));
  return {
    run: (name, key, ...args) => connections.get(ring.owner(key).id)!.call(name, key, ...args),
    close() {
      for (const redis of connections.values()) redis.disconnect();
    },
  };
}

let bundles: Bundles | undefined;

async function killedCopier(fleet: Fleet, ids: string, phase: string): Promise<void> {
  bundles ??= new Bundles(import.meta.dirname, ['migrate-copier.ts']);
  const argument = JSON.stringify({ servers: fleet.ringOf(ids).nodes, seeds: fleet.options.seeds, phase });
  const running = promisify(execFile)(process.execPath, [...bundles.argv('migrate-copier.ts'), argument]);
  await expect(running).rejects.toMatchObject({ stdout: '', stderr: '' });
}

/** Moves from one ring to the next. The calls of the paused clients use `quietKeys`, which no other client uses. */
async function moveUnderFaults(fleet: Fleet, work: Workload, [from, to]: string[], quietKeys: string[]) {
  const [before, after] = [fleet.ringOf(from!), fleet.ringOf(to!)];
  const moving = quietKeys.filter((key) => key[0] === 'c' && before.owner(key).id !== after.owner(key).id);
  const client = await fleet.open();

  // One client routes a write by the old ring, and pauses until the move is over.
  const [write, lateKey] = [gate(), moving.pop()!];
  const lateWrite = work.call(await fleet.open({ connect: delaying('run', write.hold) }), lateKey, ['INCR']);
  await write.reached;

  const resumeRival = await pausedMove(fleet, 'ab', 'check');
  await killedCopier(fleet, to!, 'copy');
  await expect(resumeRival()).rejects.toMatchObject({ code: 'conflict' });

  // Another exports a key, and imports it only after it has been deleted on its new owner.
  const marks = await Promise.all(
    moving.map((key) => fleet.servers[after.owner(key).id]!.redis.hexists(LAYOUT_KEY, `:${key}`)),
  );
  const [copy, deletedKey] = [gate(), moving[marks.indexOf(0)]!];
  const lateCopy = work.call(await fleet.open({ connect: delaying('import', copy.hold) }), deletedKey, ['GET']);
  await copy.reached;
  await work.call(client, deletedKey, ['DEL']);
  copy.release();
  await lateCopy;
  await work.call(client, deletedKey, ['GET']);

  await work.waitForCalls();
  const resumeLateCopier = await pausedMove(fleet, to!, 'copy');
  await killedCopier(fleet, to!, 'delete');
  await work.waitForCalls();
  await Promise.all([fleet.move(to!), fleet.move(to!)]);
  await resumeLateCopier();

  write.release();
  await lateWrite;
  await work.call(client, lateKey, ['GET']);
  await work.waitForCalls();
}

async function play(rings: string[]) {
  const [fleet, work] = [await startFleet(), new Workload()];
  const placed = RINGS.map((ids) => fleet.ringOf(ids));
  const busyKeys = KEYS.filter((key) => new Set(placed.map((ring) => ring.owner(key).id)).size > 1).slice(0, 60);
  const quietKeys = KEYS.filter((key) => !busyKeys.includes(key));

  const loader = plainClient(fleet);
  await Promise.all(KEYS.map((key) => work.call(loader, key, work.write(key, 8_000))));
  loader.close();
  const stops = [0, 1, 2, 3].map(() => work.start(plainClient(fleet), busyKeys));
  await fleet.init(rings[0]!);
  const idle = await fleet.open(); // It makes no call until both moves are over.

  const lossy = await losingReplies(fleet, () => work.random.below(5) === 0);
  const slow = (method: 'run' | 'import') => delaying(method, () => sleep(work.random.below(40)));
  for (const [i, connect] of [fleet.options.connect, slow('run'), slow('import'), lossy].entries()) {
    await work.waitForCalls();
    await expect(fleet.move(rings[1]!)).rejects.toMatchObject({ code: 'plain-client' });
    await stops[i]!();
    const keys = connect === lossy ? busyKeys.filter((key) => key[0] === 'c') : busyKeys;
    stops[i] = work.start(await fleet.open({ connect }), keys);
  }
  await work.waitForCalls();

  for (let i = 1; i < rings.length; i++) await moveUnderFaults(fleet, work, rings.slice(i - 1), quietKeys);
  await expect.poll(() => work.lostReplies, POLLING).toBeGreaterThan(0);
  await Promise.all(stops.map((stop) => stop()));
  await Promise.all(KEYS.map((key) => work.call(idle, key, work.read(key))));
  return { fleet, result: linearizable(work.history, REDIS_KEY, { explainSteps: 10_000 }) };
}

describeWith([REDIS], 'moving keys under faults', () => {
  test(`plain clients, then 3, 4 and 3 servers give a linearizable history: DSYS_SEED=${seed}`, async () => {
    const { fleet, result } = await play(RINGS);
    expect(result.verdict, JSON.stringify(result.witness)).toBe('ok');

    const ring = fleet.ringOf(RINGS[2]!);
    for (const id of 'abcd') expect((await fleet.keysOn(id)).filter((key) => ring.owner(key).id !== id)).toEqual([]);
  });

  test.each([
    ['the epoch check', 'fencedRun', '~= ARGV[1] then', "~= ARGV[1] and ARGV[3] == 'GET' then"],
    ['marks', 'fencedImport', "'HEXISTS', KEYS[1], ':' .. KEYS[2]", "'EXISTS', KEYS[2]"],
  ])('without %s, the history is illegal', async (_, script, text, replacement) => {
    const original = SCRIPTS[script];
    expect(original).toContain(text);
    SCRIPTS[script] = original.replace(text, replacement);
    onTestFinished(() => void (SCRIPTS[script] = original));

    expect((await play(RINGS.slice(0, 2))).result.verdict).toBe('illegal');
  });
});
