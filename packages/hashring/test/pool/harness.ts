import { Ring, type RingNode } from '../../src/index.ts';
import { idOf } from '../../src/node.ts';
import { openPool, type PoolOptions, type RunOptions } from '../../src/pool/index.ts';
import { errorWith, TestClock } from './clock.ts';

export const IDS = ['a', 'b', 'c'];
export const KEYS = Array.from({ length: 60 }, (_, i) => `user:${i}`);
export const ring = Ring.of(IDS);
/** A key whose preference list is a, b, c. */
export const KEY = KEYS.find((key) => ring.owners(key, { n: 3 }).join() === 'a,b,c')!;
export const keysOf = (id: string): string[] => KEYS.filter((key) => ring.owner(key) === id);
export const codeOf = (error: { code: string }): string => error.code;
export const fail = (): Promise<never> => Promise.reject(errorWith('ECONNRESET'));

/** Opens a pool whose clients are the node IDs. */
export async function setUp(options: Partial<PoolOptions<RingNode, string>> = {}) {
  const clock = new TestClock();
  const down = new Set<string>();
  const log: string[] = [];
  const ping = async (id: string): Promise<string> => (down.has(id) ? fail() : id);
  const pool = openPool<RingNode, string>({
    nodes: IDS,
    open: idOf,
    close: (id) => log.push(`close ${id}`),
    probe: ping,
    clock,
    ...options,
  });
  for (const event of ['eject', 'readmit'] as const) pool.on(event, ({ node }) => log.push(`${event} ${idOf(node)}`));
  pool.on('error', ({ during }) => log.push(`error in ${during}`));
  await clock.advance();
  const get = (callOptions?: RunOptions) => pool.run(KEY, ping, callOptions).catch(codeOf);
  const failCall = (key = KEY) => pool.run(key, fail).catch(codeOf);
  /** Makes bad rounds on a node, each with another key. */
  async function failRounds(count: number, id = 'a'): Promise<void> {
    for (const key of keysOf(id).slice(0, count)) {
      await failCall(key);
      await clock.advance(200);
    }
  }
  return { pool, clock, down, log, ping, get, failCall, failRounds };
}

/** Returns an `open` hook whose clients are numbered per node: a1, a2 and so on. */
export function numberedClients(): (node: RingNode) => string {
  const counts = new Map<string, number>();
  return (node) => {
    const id = idOf(node);
    counts.set(id, (counts.get(id) ?? 0) + 1);
    return `${id}${counts.get(id)}`;
  };
}

/** Returns a seeded generator of integers below a limit. */
export function randomOf(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}
