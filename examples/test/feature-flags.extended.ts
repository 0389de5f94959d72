import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { freePorts } from '../advanced/http-kv/free-ports.ts';
import { ended, run, start } from './example.ts';

test('feature-flags: three processes agree on a flag and stay available when one is killed', async () => {
  expect(await run('advanced/feature-flags/main.ts')).toEqual([
    'n1 sets new-checkout to 10%: 200 10%',
    'n2 and n3 raise it at once, and 1 of them does',
    'n1 is killed, and n2 goes on: 200 100%',
    'n1 is back, and says 100%',
  ]);
});

test('feature-flags: DELETE and POST are rejected instead of being treated as reads', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'feature-flags-methods-'));
  const [port] = await freePorts(1);
  const child = start(
    'advanced/feature-flags/node.ts',
    'bootstrap',
    'n1',
    folder.path,
    `${port! + 1000}`,
    `n1=${port}`,
  );
  const ending = ended(child);
  try {
    await Promise.race([once(child.stdout, 'data'), ending]);
    const statuses = [];
    for (const method of ['PUT', 'DELETE', 'POST', 'GET']) {
      const init = { method, ...(method !== 'GET' && { body: 'on' }) };
      statuses.push((await fetch(`http://127.0.0.1:${port! + 1000}/flag`, init)).status);
    }
    expect(statuses).toEqual([200, 405, 405, 200]);
  } finally {
    child.kill('SIGKILL');
    await ending;
  }
});
