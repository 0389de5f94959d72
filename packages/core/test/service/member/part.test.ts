import { expect, test } from 'vitest';
import { type Part, partStarter } from '../../../src/service/member/part.ts';

function recorder() {
  const steps: string[] = [];
  const start = partStarter({ add: (intervalMs) => void steps.push(`every ${intervalMs} ms`) });
  const partOf = (name: string, rest: Part = {}): Part => ({ start: () => void steps.push(name), ...rest });
  return { steps, start, partOf };
}

test('parts start in order, and only those with a tick become tasks', async () => {
  const { steps, start, partOf } = recorder();
  await start([partOf('a', { tick() {} }), partOf('b'), { tick() {}, intervalMs: 250 }]);
  expect(steps).toEqual(['a', 'every 100 ms', 'b', 'every 250 ms']);
});

test('a part that is still starting holds back later ones, unless they are started early, and then only once', async () => {
  const { steps, start, partOf } = recorder();
  const slow = Promise.withResolvers<void>();
  const early = partOf('early');
  const starting = start([{ start: () => slow.promise }, partOf('late'), early]);
  await start([early]);
  expect(steps).toEqual(['early']);

  slow.resolve();
  await starting;
  expect(steps).toEqual(['early', 'late']);
});

test('after a part has failed to start, neither its task nor a later part starts', async () => {
  const { steps, start, partOf } = recorder();
  const failing = { start: () => Promise.reject(new Error('refused')), tick() {} };
  await expect(start([failing, partOf('later')])).rejects.toThrow('refused');
  expect(steps).toEqual([]);
});
