import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DOCS, ROOT } from '../build/paths.ts';

const guide = readFileSync(join(DOCS, 'guide/health-codes.md'), 'utf8');

test('guide/health-codes.md has an entry for every member of HealthIssueCode, and no others', () => {
  const union = readFileSync(join(ROOT, 'packages/core/src/driver/telemetry/health-codes.ts'), 'utf8');
  expect(guide.match(/(?<=^### `).+(?=`$)/gm).sort()).toEqual(union.match(/(?<=\| ').+(?=')/g).sort());
});

test('every entry has a severity, and at least a sentence each for cause and remedy', () => {
  for (const entry of guide.split(/^### .*\s+/m).slice(1)) expect(entry).toMatch(/^\*\*.+:\*\* .+\.\s.+\./s);
});
