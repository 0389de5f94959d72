import { expect, test } from 'vitest';
import { runsInBrowser } from '../../../scripts/check/snippets/browser.ts';
import { extract } from '../../../scripts/check/snippets/extract.ts';

const RING = "import {\n  Ring,\n} from '@dsys/hashring';\n";
const runs = (code: string, info = 'ts'): boolean =>
  runsInBrowser(extract('a.md', `~~~${info}\n${code}\n~~~`).snippets[0]!);

test.each([
  ["import { testCluster } from '@dsys/raft/service-testing';", true],
  ["import { defineService } from '@dsys/core/service';", true],
  ["import type { Service } from '@dsys/raft/service';", true],
  ['// All in one process. Then it ends.', true],
  ["import {\n  replicate,\n} from '@dsys/raft/service';", false],
  ["import '@dsys/chaos';", false],
  ["const fs = await import('node:fs');", false],
  ['console.log(process.pid);', false],
  ['const memory = new SharedArrayBuffer(8);', false],
  ["const system = { globals: 'simulated' };", false],
  ['declare const key: string;', false],
])('a program with %j runs in a browser: %s', (line, expected) => {
  expect(runs(RING + line)).toBe(expected);
});

test('a block that is only compiled, or that imports nothing, does not run in a browser', () => {
  expect(runs(RING, 'ts compiled: needs a server')).toBe(false);
  expect(runs('ring.owner(key);')).toBe(false);
});
