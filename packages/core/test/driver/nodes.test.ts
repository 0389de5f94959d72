import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Driver } from '@dsys/core/driver';
import { Bundles } from '@dsys/machine-kit';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { expect, test, vi } from 'vitest';
import { bytes, logged, Notebook, Puppet, type PuppetTypes, text } from './puppet.ts';

const until = (holds: () => boolean) => vi.waitUntil(holds, { timeout: 50_000, interval: 1 });

test('snapshots and records survive a restart on file storage', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'driver-'));
  const start = async () => {
    const puppet = new Puppet();
    puppet.play = logged();
    const stateMachine = new Notebook();
    const driver = await Driver.start<PuppetTypes>({
      protocol: puppet.protocol,
      options: { play: () => [] },
      id: 'a',
      transport: memoryNetwork().join('a'),
      storage: await openLog(folder.path, { segmentBytes: 64 * 1024 }),
      stateMachine,
    });
    const perform = (outputs: Extract<PuppetTypes['input'], { type: 'do' }>['outputs'], until: string) => {
      driver.tell({ type: 'do', outputs });
      return seen(puppet, until);
    };
    return { puppet, stateMachine, driver, perform };
  };
  const seen = (puppet: Puppet, what: string) => until(() => puppet.seen.at(-1) === what);

  const first = await start();
  const answers = await Promise.all(['x', 'y', 'z'].map((command) => first.driver.propose(bytes(command))));
  expect(answers.map((answer) => answer.outcome)).toEqual(['applied', 'applied', 'applied']);
  await first.perform([{ type: 'snapshot', index: 3, name: 's3' }], 'snapshotted');
  await first.perform([{ type: 'readSnapshot', name: 's3', offset: 2, maxBytes: 3 }], 'snapshotRead');
  expect(first.puppet.steps.at(-1)!.input).toMatchObject({ bytes: bytes('y;z'), isLast: false });
  await first.driver.close();

  const again = await start();
  expect(again.puppet.records.map((record) => text(record.bytes))).toEqual(['x', 'y', 'z']);
  expect(again.puppet.recovery).toMatchObject({ boot: 2, nextPosition: 4, snapshots: ['s3'] });
  await again.perform([{ type: 'install', index: 3, name: 's3' }], 'applied 3');
  expect(again.stateMachine.notes).toEqual(['x', 'y', 'z']);
  await again.driver.close();
});

test('the process exits once its node is closed, despite a deadline one year away', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'driver-'));
  const child = spawn(
    process.execPath,
    [...new Bundles(import.meta.dirname, ['node-process.ts']).argv('node-process.ts'), folder.path],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  let said = '';
  child.stdout.on('data', (chunk: Buffer) => (said += String(chunk)));
  const [code] = (await once(child, 'exit')) as [number];
  expect({ code, said }).toEqual({ code: 0, said: 'applied\nrunning, woken in a year\nclosed\n' });
});
