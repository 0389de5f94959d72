/**
 * Load generator for one gryadka proposer, matching `examples/advanced/lin-kv/load.ts`: 256-byte values under 10,000 keys. It
 * warms up for the given duration, measures for the same duration, and prints one line of JSON.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import type { Pace } from '@dsys/bench-kit/served';

interface Acceptor {
  start(): void;
  close(): void;
  readonly redis: { scriptAsync(command: 'load', script: string): Promise<string> };
}

interface Proposer {
  changeQuery(
    key: string,
    change: (value: unknown) => readonly [next: unknown, error: null],
    query: (value: unknown) => unknown,
  ): Promise<{ readonly status: 'OK' | 'NO' | 'UNKNOWN' }>;
}

// The package is CommonJS, and its `main` points to a missing file.
const require = createRequire(import.meta.url);
const { AcceptorClient } = require('gryadka/src/AcceptorClient.js') as { AcceptorClient: new (of: object) => Acceptor };
const { Proposer } = require('gryadka/src/Proposer.js') as {
  Proposer: new (cache: object, acceptors: readonly Acceptor[], quorum: { read: number; write: number }) => Proposer;
};
const { Cache } = require('gryadka/src/Cache.js') as { Cache: new (id: number) => object };

const [callers, seconds, ports] = process.argv.slice(2) as [string, string, string];
const scripts = ['prepare', 'accept'].map((name) =>
  readFileSync(require.resolve(`gryadka/src/lua/${name}.lua`), 'utf8'),
);
const acceptors: Acceptor[] = [];
for (const port of ports.split(',')) {
  const settings: Record<string, unknown> = { storage: { host: '127.0.0.1', port: Number(port) }, isTransient: false };
  const acceptor = new AcceptorClient(settings);
  acceptor.start();
  [settings['prepare'], settings['accept']] = await Promise.all(
    scripts.map((script) => acceptor.redis.scriptAsync('load', script)),
  );
  acceptors.push(acceptor);
}
// Each run uses a new proposer ID.
const proposer = new Proposer(new Cache(Date.now() % 2 ** 31), acceptors, { read: 2, write: 2 });
const value = 'x'.repeat(256);

const turn = promisify(setImmediate);

/** Retries if the key is locked by another caller or was last used by an earlier proposer. */
async function put(): Promise<void> {
  const key = `k${Math.floor(Math.random() * 10_000)}`;
  while (
    (
      await proposer.changeQuery(
        key,
        () => [value, null],
        () => null,
      )
    ).status !== 'OK'
  )
    await turn();
}

async function load(): Promise<{ readonly took: number[]; readonly perSecond: number }> {
  const took: number[] = [];
  const begin = performance.now();
  const caller = async (): Promise<void> => {
    for (let since = begin; since < begin + Number(seconds) * 1000; since = performance.now()) {
      await put();
      took.push(performance.now() - since);
    }
  };
  await Promise.all(Array.from({ length: Number(callers) }, caller));
  return { took: took.sort((a, b) => a - b), perSecond: (took.length / (performance.now() - begin)) * 1000 };
}

const before = await load();
const { took, perSecond } = await load();
const at = (share: number): number => took[Math.floor((took.length - 1) * share)]!;
const pace: Pace = { perSecond, p50Ms: at(0.5), p99Ms: at(0.99) };
console.log(JSON.stringify({ requests: before.took.length + took.length, ...pace }));
for (const acceptor of acceptors) acceptor.close();
