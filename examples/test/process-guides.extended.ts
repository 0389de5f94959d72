/** Runs the programs of the guides on graceful shutdown, `node:cluster` and hot reload, as they are printed there. */
import { once } from 'node:events';
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { cluster } from '@dsys/chaos';
import { newFolder } from '@dsys/machine-kit';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { installKv, writeGuideFiles } from './guide-project.ts';

const TIMEOUT_MS = 240_000;
const project = realpathSync(newFolder('process-guides-'));
const until = (condition: () => boolean) => vi.waitUntil(condition, { timeout: TIMEOUT_MS });

beforeAll(async () => {
  writeGuideFiles(project, 'deploying');
  writeGuideFiles(project, 'node-cluster');
  writeGuideFiles(project, 'hot-reload', '## Next.js');
  await installKv(project);
});

async function start(file: string, ready: RegExp) {
  const system = await cluster({
    nodes: {
      app: {
        command: () => [process.execPath, join(project, file)],
        env: ({ listenPort }) => ({ PORT: listenPort }),
        ready,
      },
    },
    readyTimeoutMs: TIMEOUT_MS,
    onProgress: () => undefined,
  });
  onTestFinished(() => system.close());
  return {
    url: `http://${system.nodes.app.address}`,
    log: () => system.log('app'),
    stop: () => system.stop('app', { timeoutMs: TIMEOUT_MS }),
  };
}

test('a request in progress can still write after SIGTERM, and the process then exits by itself', async () => {
  const app = await start('shutdown.mjs', /listening/);
  const upload = request(app.url, { method: 'PUT', agent: false, headers: { expect: '100-continue' } });
  await once(upload, 'continue');
  const stopped = app.stop();
  await until(() => app.log().includes('shutting down'));
  const [response] = await once(upload.end('value'), 'response');
  expect(await text(response)).toBe('saved');
  expect(await stopped).toBe(0);
});

test('workers of node:cluster share one store, also after one of them has crashed', async () => {
  const app = await start('cluster.mjs', /listening.*listening/s);
  const workers = () => Array.from(app.log().matchAll(/worker (\d+) is/g), ([, pid]) => Number(pid));
  // Each visit has its own connection, so that the workers take turns.
  const visit = async () => text((await once(request(app.url, { agent: false }).end(), 'response'))[0]);
  expect([await visit(), await visit()]).toEqual(['visit 1', 'visit 2']);
  process.kill(workers()[0]!, 'SIGKILL');
  await until(() => workers().length === 3);
  expect([await visit(), await visit()]).toEqual(['visit 3', 'visit 4']);
  expect(await app.stop()).toBe(0);
});

test('after an edit under Vite, only the new job code runs, and no tick runs twice', async () => {
  const vite = pathToFileURL(createRequire(import.meta.url).resolve('vite'));
  const options = { root: project, server: { middlewareMode: true, ws: false } };
  writeFileSync(
    join(project, 'dev.mjs'),
    `import { createServer } from ${JSON.stringify(vite)};
    const server = await createServer(${JSON.stringify(options)});
    setInterval(() => server.ssrLoadModule('/jobs.mjs'), 100); // Stands for the requests.`,
  );
  const app = await start('dev.mjs', /version 1 runs.*version 1 runs/s);
  const runs = () =>
    Array.from(app.log().matchAll(/version (\d) runs tick (\d+)/g), ([, version, tick]) => ({ version, tick }));
  const edit = (file: string, change: (code: string) => string) =>
    writeFileSync(join(project, file), change(readFileSync(join(project, file), 'utf8')));

  for (const next of ['2', '3']) {
    edit('store.mjs', (code) => `${code}// Edited.\n`);
    edit('jobs.mjs', (code) => code.replace(/version \d/, `version ${next}`));
    await until(() => runs().filter(({ version }) => version === next).length >= 4);
  }
  expect(
    runs()
      .map(({ version }) => version)
      .join(''),
  ).toMatch(/^1+2+3+$/);
  expect(new Set(runs().map(({ tick }) => tick)).size).toBe(runs().length);
});
