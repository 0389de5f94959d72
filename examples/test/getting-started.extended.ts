/** Runs the three processes of the guide "Getting started", and edits their command between two starts. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { POLLING } from './deployment-site.ts';
import { installBundle } from './guide-project.ts';

const GUIDE = readFileSync(new URL('../../apps/docs/guide/getting-started.md', import.meta.url), 'utf8');
const PROGRAM = /^```js compiled: needs three processes\n(.*?)^```/ms.exec(GUIDE)![1]!;
const IDS = ['n1', 'n2', 'n3'];
/** The edited command adds this much, so a count shows how many calls each version has run. */
const STEP = 1_000;

async function project() {
  const cwd = newFolder('getting-started-');
  await installBundle(cwd, '@dsys/raft', ['service']);
  let code = PROGRAM;
  for (const [address] of PROGRAM.matchAll(/127\.0\.0\.1:\d+/g)) {
    code = code.replace(address, `127.0.0.1:${await freePort()}`);
  }
  writeFileSync(join(cwd, 'member.mjs'), code);

  const output = new Map(IDS.map((id) => [id, '']));
  onTestFailed(() => console.log(output));

  function start(id: string, flags: string[]): ChildProcess {
    const child = spawn(process.execPath, [...flags, 'member.mjs', id], { cwd, env: {} });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => output.set(id, output.get(id) + chunk));
    }
    const closed = once(child, 'close');
    onTestFinished(async () => {
      child.kill('SIGTERM');
      await closed;
    });
    return child;
  }

  const countsOf = (id: string) =>
    [...output.get(id)!.matchAll(/The count is (\d+)/g)].map(([, count]) => Number(count));

  return {
    startAll: (...flags: string[]) => IDS.map((id) => start(id, flags)),
    edit: () => writeFileSync(join(cwd, 'member.mjs'), code.replace('+= n', `+= ${STEP} * n`)),
    untilAllCount: (minimum: number) =>
      expect.poll(() => IDS.every((id) => countsOf(id).some((count) => count >= minimum)), POLLING).toBe(true),
    expectNoCallChanged() {
      const counts = IDS.flatMap(countsOf);
      const acknowledged = Math.max(...counts.filter((count) => count < STEP));
      expect(Math.max(...counts) % STEP).toBeGreaterThanOrEqual(acknowledged);
      expect([...output.values()].join()).not.toContain('replay-mismatch');
    },
  };
}

test.each(['SIGINT', 'SIGTERM'] as const)(
  'after %s, the members start with an edit and keep the count',
  async (signal) => {
    const { startAll, edit, untilAllCount, expectNoCallChanged } = await project();
    const members = startAll();
    await untilAllCount(1);

    const exits = members.map((child) => once(child, 'exit'));
    for (const child of members) child.kill(signal);
    expect(await Promise.all(exits)).toEqual(IDS.map(() => [0, null]));

    edit();
    startAll();
    await untilAllCount(STEP);
    expectNoCallChanged();
  },
);

test('under node --watch, the members restart with an edit and keep the count', async () => {
  const { startAll, edit, untilAllCount, expectNoCallChanged } = await project();
  startAll('--watch');
  await untilAllCount(1);
  edit();
  await untilAllCount(STEP);
  expectNoCallChanged();
});
