/** Runs the deployment example's members as local processes. A PID namespace replaces the container engine. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { MOUNTS, OPENSSL, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished } from 'vitest';
import { COMPOSE, instruction, KUBERNETES, type Variables } from './deployment-platforms.ts';
import { POLLING, Site } from './deployment-site.ts';

for (const platform of [KUBERNETES, COMPOSE])
  testWith(
    [MOUNTS, OPENSSL],
    `${platform.name}: one command starts a cluster, restarts a killed member, and stops cleanly`,
    async () => {
      const site = await Site.open();
      const start = (member: number, variables: Variables = {}): ChildProcess => {
        const { command, env, cwd } = site.localize(platform.member(member, site.secrets, variables));
        const child = spawn('unshare', ['-pf', '--mount-proc', '--kill-child', ...command], {
          cwd,
          env,
          stdio: 'ignore',
        });
        onTestFinished(() => void child.kill('SIGKILL'));
        return child;
      };
      const isHealthy = async (member: number) => {
        for (const probe of platform.probes) await expect.poll(() => site.statusOf(member, probe), POLLING).toBe(200);
        const [, ...args] = instruction('HEALTHCHECK .* CMD').map((word) => site.withLocalAddresses(word, member));
        await promisify(execFile)(process.execPath, args);
      };
      const pidOf = ({ pid }: ChildProcess) => Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
      const stop = (child: ChildProcess, signal: string) => {
        process.kill(pidOf(child), signal);
        return once(child, 'exit');
      };
      const client = (name: string) => site.runClient(platform.member(0, site.secrets), [name]);

      const children = [0, 1, 2].map((member) => start(member, { CREATE: 'if-all-empty' }));
      await Promise.all([0, 1, 2].map(isHealthy));
      await client('ada');
      await stop(children[0]!, 'SIGKILL');
      children[0] = start(0);
      await isHealthy(0);
      expect(await client('bob')).toEqual(['ada', 'bob']);

      if (platform === KUBERNETES) {
        // The README's steps for adding a member: a restart of each pod, and then a further pod.
        const MEMBERS = `${platform.member(0, site.secrets).env['MEMBERS']},guests-3=guests-3.guests:7000`;
        for (const member of [2, 1, 0, 3]) {
          if (member < 3) await stop(children[member]!, 'SIGTERM');
          children[member] = start(member, { MEMBERS, ADD_MEMBERS: 'guests-3' });
          await isHealthy(member);
        }
      }

      expect(await Promise.all(children.map((child) => stop(child, 'SIGTERM')))).toEqual(children.map(() => [0, null]));
    },
  );
