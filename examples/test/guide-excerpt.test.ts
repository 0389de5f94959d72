import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

test('the protocol guide’s excerpt of the ping counter matches its source', () => {
  const worked = read('../advanced/ping-counter/core.ts');
  const guide = read('../../apps/docs/guide/how-a-protocol-runs.md');
  const fragments = [...guide.matchAll(/^```ts fragment: .* in core\.ts\n([\s\S]*?)^```/gm)];
  expect(fragments.length).toBe(1);
  for (const [, lines] of fragments)
    for (const line of lines!.trimEnd().split('\n')) expect(worked).toContain(`${line}\n`);
});

test('the SQLite example’s README shows the operation that it runs', () => {
  const [, excerpt] = /in orders\.ts\n([\s\S]*?)^```/m.exec(read('../advanced/sqlite/README.md'))!;
  expect(read('../advanced/sqlite/orders.ts')).toContain(excerpt);
});

test('the load balancer guide shows the code that its example runs', () => {
  const source = read('../hash-ring/load-balancer/router.ts');
  expect(read('../../apps/docs/guide/load-balancer.md')).toContain(source.slice(source.indexOf('\n\n')));
});

test('the deployment guide’s excerpt of a trial has only lines of its example', () => {
  const [, rest] = read('../../apps/docs/guide/deploying.md').split("the example's trial.mjs\n");
  const source = read('../services/deployment/trial.mjs');
  for (const line of rest!.split('\n```')[0]!.split('\n')) expect(source).toContain(`${line}\n`);
});
