import { expect, test } from 'vitest';
import { run } from './example.ts';

test('same-placement: placement matches libmemcached and Redis', { tags: 'extended' }, async () => {
  const lines = await run('hash-ring/same-placement.ts');
  const answers = lines.filter((line) => line.includes('→'));
  expect(answers).toHaveLength(7);
  for (const line of answers) expect(line).toMatch(/, as (libmemcached|Redis) has it/);
  expect(lines.join('\n')).toMatch(/a fifth server moves (\d+\.\d) % of the keys, by our rules (\d+\.\d) %/);
});
