/** Uses the built packages without Node.js: with only DOM types, and in workerd, the runtime of Cloudflare Workers. */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HERE, newFolder } from '@dsys/machine-kit';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { installTool, RUNTIMES, succeed } from './tools.ts';

const cwd = newFolder('dsys-web-');
symlinkSync(join(import.meta.dirname, '../node_modules'), join(cwd, 'node_modules'), 'junction');

/** It has enough keys for the batch methods to try WebAssembly, which workerd refuses to compile at run time. */
const WORKER = `
import { BloomFilter } from '@dsys/bloom';
import { CountMinSketch } from '@dsys/cms';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';

const ring = Ring.of(['a', 'b', 'c']);

export default {
  async test() {
    const keys = Array.from({ length: 20_000 }, (_, i) => 'clé:' + i);
    const filter = BloomFilter.forItems({ expected: keys.length, falsePositiveRate: 0.01 });
    const sketches = [filter, CountMinSketch.forError({ epsilon: 0.01, delta: 0.01 }), HyperLogLog.create()];
    for (const sketch of sketches) sketch.addMany(keys);
    const owners = keys.map((key) => ring.owner(key)).join();
    for (const body of [owners, ring.toBytes(), filter.hasMany(keys), ...sketches.map((sketch) => sketch.toBytes())]) {
      const digest = await crypto.subtle.digest('SHA-256', await new Response(body).arrayBuffer());
      console.log('digest ' + new Uint8Array(digest).join('.'));
    }
  },
};
`;

const CONFIG = `
using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (services = [
  (name = "main", worker = (modules = [(name = "worker", esModule = embed "worker.mjs")], compatibilityDate = "2025-01-01")),
]);
`;

const ENTRY_POINTS = ['transport', 'transport/message-port', 'transport/websocket', 'wal', 'raft/driver'];

// Each is compiled alone, because a type library that one of them references would serve all.
test.each([
  ['a Response with the bytes of a ring or sketch', WORKER],
  ...ENTRY_POINTS.map((name) => [`@dsys/${name}`, `export * from '@dsys/${name}';`]),
])('%s compiles with DOM types and "moduleResolution": "bundler"', async (_, text) => {
  const compilerOptions = {
    strict: true,
    module: 'esnext',
    moduleResolution: 'bundler',
    lib: ['es2022', 'dom'],
    types: [],
  };
  writeFileSync(join(cwd, 'main.ts'), text!);
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['main.ts'] }));
  expect(await succeed('tsc', ['--noEmit', '--skipDefaultLibCheck'], { cwd })).toBe('');
});

test('workerd computes the same owners and sketch bytes as Node.js', async () => {
  await installTool(join(cwd, 'tool'), RUNTIMES.workerd);
  const stdin = { contents: WORKER, resolveDir: cwd };
  const conditions = ['workerd', 'worker', 'browser'];
  await build({ stdin, conditions, bundle: true, format: 'esm', logLevel: 'error', outfile: join(cwd, 'worker.mjs') });
  writeFileSync(join(cwd, 'config.capnp'), CONFIG);
  const inWorkerd = await succeed(join(cwd, 'tool/node_modules/.bin/workerd'), ['test', 'config.capnp'], { cwd });
  const inNode = await succeed(HERE.path, ['-e', "require('./worker.mjs').default.test()"], { cwd });
  expect(inNode.match(/^digest /gm)).toHaveLength(6);
  expect(inWorkerd).toBe(inNode);
});
