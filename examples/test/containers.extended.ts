/** Runs the configurations of the deployment guide as local processes. A PID namespace replaces the container engine. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { MOUNTS, newFolder, pathOf, SYSTEMD, testWith } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { connect } from '@dsys/raft/service';
import { build } from 'esbuild';
import { beforeAll, expect, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { writeGuideFiles } from './guide-project.js';

const page = readFileSync(new URL('../../apps/docs/guide/deploying.md', import.meta.url), 'utf8');
const fences = (language: string) =>
  Array.from(page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'gms')), ([, text]) => text!);
const [unit, dockerfile, compose, kubernetes] = [
  ...fences('ini'),
  ...fences('dockerfile'),
  ...fences('yaml'),
] as string[];
const instruction = (name: string) =>
  JSON.parse(new RegExp(`^${name} (\\[.*\\])$`, 'm').exec(dockerfile!)![1]!) as string[];
const folder = newFolder('containers-');
const SECRET = '0123456789abcdef0123456789abcdef';

beforeAll(async () => {
  expect(page).toContain('esbuild member.mjs --bundle --platform=node --format=esm --outfile=bundle.mjs');
  writeGuideFiles(folder, 'deploying');
  await build({
    entryPoints: [join(folder, 'member.mjs')],
    nodePaths: [fileURLToPath(new URL('../node_modules', import.meta.url))],
    bundle: true,
    platform: 'node',
    format: 'esm',
    outfile: join(folder, 'bundle.mjs'),
    conditions: ['@dsys/source'],
  });
});

testWith([SYSTEMD], 'systemd accepts the unit file', () => {
  const file = join(folder, 'guests.service');
  writeFileSync(file, unit!.replace('/usr/bin/node', process.execPath));
  expect(execFileSync(pathOf(SYSTEMD), ['verify', '--man=no', file], { encoding: 'utf8', stdio: 'pipe' })).toBe('');
});

interface Guests {
  readonly state: Set<string>;
  readonly commands: { readonly add: (guests: Set<string>, name: string) => string[] };
}

interface Deployment {
  readonly command: string[];
  readonly ids: string[];
  readonly members: string;
  readonly dataDir: string;
  readonly probes: string[];
}

const image = { command: instruction('ENTRYPOINT'), dataDir: /^ENV DATA_DIR=(.*)$/m.exec(dockerfile!)![1]! };

const DEPLOYMENTS: Record<string, () => Deployment> = {
  Kubernetes() {
    const { metadata: set, spec } = parseAllDocuments(kubernetes!)[1]!.toJS();
    const [{ env, livenessProbe, readinessProbe }] = spec.template.spec.containers;
    const ids = Array.from({ length: spec.replicas }, (_, i) => `${set.name}-${i}`);
    return { ...image, ids, members: env[1].value, probes: [livenessProbe.httpGet.path, readinessProbe.httpGet.path] };
  },
  Compose() {
    const services = Object.values<{ environment: Record<string, string> }>(parse(compose!, { merge: true }).services);
    const ids = services.map(({ environment }) => environment['NODE_ID']!);
    return { ...image, ids, members: services[0]!.environment['MEMBERS']!, probes: ['/ready'] };
  },
  systemd() {
    const setting = (name: string) => new RegExp(`^${name}=(.*)$`, 'm').exec(unit!)![1]!;
    const command = setting('ExecStart').replace('/usr/bin/', '').replace('/opt/guests/', '').split(' ');
    const [members, dataDir] = [setting('Environment=MEMBERS'), setting('Environment=DATA_DIR')];
    return { command, ids: ['n1', 'n2', 'n3'], members, dataDir, probes: ['/ready'] };
  },
};

for (const [name, read] of Object.entries(DEPLOYMENTS))
  testWith([MOUNTS], `${name}: one command starts a cluster, restarts a killed member, and stops cleanly`, async () => {
    const { command, ids, members: listed, dataDir, probes } = read();
    const members: Record<string, string> = {};
    for (const member of listed.split(',')) members[member.split('=')[0]!] = `127.0.0.1:${await freePort()}`;
    const start = (id: string, variables = {}): ChildProcess => {
      const MEMBERS = Object.entries(members)
        .map((member) => member.join('='))
        .join();
      const env = {
        ...process.env,
        ...variables,
        NODE_ID: id,
        MEMBERS,
        DATA_DIR: join(folder, name, id, dataDir),
        CLUSTER_SECRET: SECRET,
      };
      const child = spawn('unshare', ['-pf', '--mount-proc', '--kill-child', ...command], {
        cwd: folder,
        env,
        stdio: 'ignore',
      });
      onTestFinished(() => void child.kill('SIGKILL'));
      return child;
    };
    const isHealthy = async (id: string) => {
      const statusOf = (path: string) =>
        fetch(`http://${members[id]}${path}`).then(
          ({ status }) => status,
          () => 0,
        );
      for (const path of probes) await expect.poll(() => statusOf(path), { timeout: 300_000 }).toBe(200);
      const [program, ...args] = instruction('HEALTHCHECK .* CMD').map((word) =>
        word.replace('127.0.0.1:7000', members[id]!),
      );
      await promisify(execFile)(program!, args);
    };

    const children = ids.map((id) => start(id));
    await Promise.all(ids.map(isHealthy));
    const client = await connect<Guests>({ name: 'guests', members, secret: SECRET, timeoutMs: 300_000 });
    onTestFinished(() => client.close());
    await client.call.add('ada');

    const first = ids[0]!;
    const pidOf = ({ pid }: ChildProcess) => Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    const killed = once(children[0]!, 'exit');
    process.kill(pidOf(children[0]!), 'SIGKILL');
    await killed;
    children[0] = start(first);
    await isHealthy(first);
    expect(await client.call.add('bob')).toEqual(['ada', 'bob']);

    if (name === 'Kubernetes') {
      // The guide's steps for adding a member: a rolling update, and then a further pod.
      const ADD_MEMBERS = 'guests-3';
      members[ADD_MEMBERS] = `127.0.0.1:${await freePort()}`;
      for (const [i, id] of [...ids.entries()].reverse()) {
        process.kill(pidOf(children[i]!), 'SIGTERM');
        await once(children[i]!, 'exit');
        children[i] = start(id, { ADD_MEMBERS });
        await isHealthy(id);
      }
      children.push(start(ADD_MEMBERS, { ADD_MEMBERS }));
      await isHealthy(ADD_MEMBERS);
    }

    const exits = children.map((child) => once(child, 'exit'));
    for (const child of children) process.kill(pidOf(child), 'SIGTERM');
    expect(await Promise.all(exits)).toEqual(children.map(() => [0, null]));
  });
