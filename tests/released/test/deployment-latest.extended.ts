/** Runs the latest release's deployment example on the current packages. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { program } from '../../../scripts/check/program.ts';
import { freeAddresses } from './addresses.ts';
import { unpackPrograms } from './archive.ts';
import { until } from './clusters-0.0.0-beta.ts';

test("the deployment example's member serves its client, and stops cleanly", async () => {
  const root = join(unpackPrograms(), 'examples/services/deployment');
  const bundles = new Bundles(root, ['member.mjs', 'client.mjs']);
  // The member hashes the source of its application.
  copyFileSync(join(root, 'guests.mjs'), join(bundles.folder, 'guests.mjs'));
  const { n1, ...listeners } = await freeAddresses(['n1', 'ADMIN', 'GATE']);
  const env = {
    ...listeners,
    CLUSTER: 'guests',
    NODE_ID: 'n1',
    MEMBERS: `n1=${n1}`,
    CREATE: 'if-all-empty',
    DATA_DIR: newFolder('released-deployment-'),
    CLUSTER_SECRET: 'a secret that only the members of this test know',
    CLIENT_SECRET: 'a secret that the clients of this test know too',
    DSYS_ADMIN_TOKEN: 'an-admin-token-that-only-this-test-knows',
    DSYS_METRICS_TOKEN: 'a-metrics-token-that-only-this-test-knows',
    TRIAL_SECONDS: '0',
    RESTART_DELAY_SECONDS: '0',
  };
  const member = spawn(process.execPath, bundles.argv('member.mjs'), { env });
  onTestFinished(() => void member.kill('SIGKILL'));
  const ended = Promise.all([text(member.stdout), text(member.stderr), once(member, 'exit')]);
  const isReady = () =>
    fetch(`http://${listeners['GATE']}`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until(async () => member.exitCode !== null || (await isReady()));

  const client = await program(process.execPath, [...bundles.argv('client.mjs'), 'ada', 'bob'], {
    cwd: bundles.folder,
    env,
  });
  member.kill('SIGTERM');
  const [, stderr] = await ended;

  expect(member.exitCode, stderr).toBe(0);
  expect(client.stdout, client.output).toBe('ada\nbob\n');
});
