import { expect, test } from 'vitest';
import { run } from './example.ts';

test('agree-once: three processes agree on one configuration across crashes', async () => {
  const lines = await run('advanced/agree-once/main.ts');
  const [, chosen] = /^n1 hears (\{"shards":(?:4|8|16)\}), and is killed/.exec(lines[0]!)!;
  expect(lines).toEqual([
    `n1 hears ${chosen}, and is killed; n2 and n3 hear ${chosen} and ${chosen}`,
    `n1 is back, wants 32 shards, and hears ${chosen}`,
    `all are killed; two that come back hear ${chosen} and ${chosen}`,
  ]);
});
