/** The browser bundles work without the built-ins that Chrome 140, Firefox 133 or Safari 18.2 lacks. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { isBrowserEntry } from '../../../scripts/check/snippets/browser.ts';
import { codeExports, published, readMembers } from '../../../scripts/check/workspace.ts';

/** The features of Node.js 26 that one of those browsers lacks, according to MDN's browser-compat-data 8.1.9. */
const MISSING = [
  'Map.prototype.getOrInsert',
  'Map.prototype.getOrInsertComputed',
  'WeakMap.prototype.getOrInsert',
  'WeakMap.prototype.getOrInsertComputed',
  'Date.prototype.toTemporalInstant',
  'Atomics.pause',
  'Atomics.waitAsync',
  'Error.captureStackTrace',
  'Error.isError',
  'JSON.isRawJSON',
  'JSON.rawJSON',
  'Math.sumPrecise',
  'Promise.try',
  'RegExp.escape',
  'Iterator.concat',
  'Iterator.from',
  'AsyncDisposableStack',
  'DisposableStack',
  'SuppressedError',
];

/** Turns a process of Node.js into such a browser. A well-known symbol cannot be deleted, so `Symbol` is replaced. */
const DOWNGRADE = `
  ${MISSING.map((path) => `delete globalThis.${path};`).join('\n')}
  for (const name of Object.getOwnPropertyNames(Iterator.prototype)) delete Iterator.prototype[name];
  const { dispose, asyncDispose, ...olderSymbols } = Object.getOwnPropertyDescriptors(Symbol);
  globalThis.Symbol = Object.defineProperties(Symbol.bind(), olderSymbols);
  void [AbortController, crypto, performance, Response, structuredClone, MessageChannel]; // Loading them needs the globals below.
  for (const name of ['Iterator', 'Temporal', 'process', 'Buffer', 'global', 'setImmediate']) delete globalThis[name];
`;

const CLUSTERS = `
  import { openKv } from '@dsys/kv';
  import { testCluster as paxosCluster } from '@dsys/paxos/service-testing';
  import { testCluster as pbftCluster } from '@dsys/pbft/service-testing';
  import { testCluster as quorumCluster } from '@dsys/quorum/service-testing';
  import { testCluster as raftCluster } from '@dsys/raft/service-testing';
  import { testShardedCluster } from '@dsys/raft/shards-testing';

  const counter = { state: new Map(), commands: { add: (counts) => counts.set('n', (counts.get('n') ?? 0) + 1).get('n') } };
  const log = () => {};

  async function migrated(testCluster) {
    const cluster = await testCluster({ ...counter, log });
    await cluster.member('n1').call.add();
    const next = { ...counter, stateVersion: 2, previous: counter, migrate: (counts) => counts.set('n', 10), activation: 'manual' };
    for (const id of ['n1', 'n2', 'n3']) await cluster.restart(id, next);
    await cluster.member('n1').activate();
    return closing(cluster, cluster.member('n1').call.add());
  }

  async function closing(resource, result) {
    await result;
    await resource.close();
    return result;
  }

  async function main() {
    const pbft = await pbftCluster({ ...counter, accept: () => true, log });
    const shards = await testShardedCluster({ initial: () => ({ n: 0 }), commands: { add: ([value]) => ++value.n } }, { shards: 2, log });
    const [quorum, kv] = [await quorumCluster({ log }), await openKv()];
    await Promise.all([quorum.member('n1').put('key', 'value'), kv.put('key', 'value')]);
    return {
      pbft: await closing(pbft, (await pbft.connect()).call.add()),
      shards: await closing(shards, (await shards.connect()).at('key').add()),
      quorum: await closing(quorum, quorum.member('n2').get('key')),
      kv: (await closing(kv, kv.get('key'))).text(),
      raft: await migrated(raftCluster),
      paxos: await migrated(paxosCluster),
    };
  }
  main().then(report);
`;

/** Bundles the built packages for a browser. */
async function bundle(contents: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    bundle: true,
    platform: 'browser',
    write: false,
    logLevel: 'error',
  });
  return outputFiles[0]!.text;
}

test('no entry point for browsers calls a missing built-in', async () => {
  const specifiers = published(readMembers(ROOT))
    .filter(({ kind }) => kind === 'library')
    .flatMap(({ manifest }) => codeExports(manifest).map(([path]) => manifest.name + path.slice(1)))
    .filter(isBrowserEntry);
  const code = await bundle(
    specifiers.map((each, i) => `import * as m${i} from '${each}'; console.log(m${i});`).join(''),
  );

  const calls = MISSING.map((path) => `${path.replace(/^\w+\.prototype/, '')}(`);
  expect(code).toContain('testCluster');
  expect(calls.filter((call) => code.includes(call))).toEqual([]);
});

test('the in-memory clusters answer calls without those built-ins and iterator helpers', async () => {
  // As in a browser, the clocks use message ports, which would keep the process alive.
  const report =
    'globalThis.report = ((host) => (results) => host.stdout.write(JSON.stringify(results), () => host.exit()))(process);';
  const input = `${report} { ${DOWNGRADE} } ${await bundle(CLUSTERS)}`;
  const output = execFileSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8', timeout: 50_000 });
  expect(JSON.parse(output)).toEqual({ pbft: 1, shards: 1, quorum: 'value', kv: 'value', raft: 11, paxos: 11 });
}, 60_000);
