import { expect, test } from 'vitest';
import { run } from './example.js';

test('file-metadata: the tree and the chunk locations survive a leader crash', async () => {
  expect(await run('services/file-metadata/main.ts')).toEqual([
    'after the leader crashed, / contains: archive',
    'chunk locations: a+b, c+a',
    'server a fails: 2 chunks need a new replica',
    'chunk locations: b, c',
    'EINVAL: /archive/old is inside /archive',
  ]);
});
