/** Runs the commands of the guides on operating a service, and transcripts that operate `http-kv`, and checks their output. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CURL, describeWith, OPENSSL } from '@dsys/machine-kit';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { installBundle, writeGuideFiles } from './guide-project.ts';
import { type Call, callsIn, callsOf, Shell } from './page.ts';

const GUIDE = new URL('../../apps/docs/guide/', import.meta.url);
const one = callsOf(new URL('transcripts/http-kv-growth.txt', import.meta.url));
const tlsFrom = one.findIndex(({ line }) => line.startsWith('kill '));

const { path: programs, remove } = mkdtempDisposableSync(join(tmpdir(), 'raft-programs-'));
/** These provide `dsys` and `node advanced/http-kv/node.ts` as bundles of the sources, because they are started often. */
const setup = `
dsys() { '${process.execPath}' '${programs}/dist/cli.js' "$@"; }
`;
const httpKvSetup = `${setup}
node() { shift; exec '${process.execPath}' '${programs}/dist/node.js' "$@"; }
`;
beforeAll(async () => {
  writeFileSync(join(programs, 'package.json'), '{ "type": "module", "version": "0.0.0" }');
  await build({
    entryPoints: ['../../apps/cli/src/cli.ts', '../advanced/http-kv/node.ts'].map((path) =>
      fileURLToPath(new URL(path, import.meta.url)),
    ),
    outdir: join(programs, 'dist'),
    entryNames: '[name]',
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
  });
});
afterAll(remove);

/** Each task starts from the three members of the deployment guide. It has the commands from a heading to another, or to the end. */
const TASKS: [guide: string, from: string, until?: string][] = [
  ['membership', 'Add a member'],
  ['deploying-new-code', 'Deploying new code'],
  ['backups', 'Back up', 'Restore from volume snapshots'],
  ['backups', 'Recover from a lost quorum (majority)', 'If a running member loses its directory'],
  ['backups', 'If a running member loses its directory'],
];

const read = (guide: string) => readFileSync(new URL(`${guide}.md`, GUIDE), 'utf8');

function callsBetween(guide: string, from: string, until?: string): Call[] {
  const [, section = ''] = read(guide).split(`# ${from}\n`);
  return callsIn(section.split(`# ${until}\n`)[0]!);
}

describeWith([OPENSSL], 'operating a service as the guides describe', () => {
  beforeAll(() => installBundle(programs, '@dsys/raft', ['service']));

  describe.each(TASKS)('%s: %s', (guide, from, until) => {
    const calls = callsBetween(guide, from, until);
    let shell: Shell;
    beforeAll(async () => {
      expect(calls).not.toEqual([]);
      const folder = mkdtempSync(join(programs, 'guests-'));
      writeGuideFiles(folder, 'deploying');
      shell = await Shell.open(folder, setup);
    });
    afterAll(() => shell.close());

    test.each([...callsIn(read('deploying')), ...calls])('$line', async (call) => {
      const { found, expected } = await shell.run(call);
      expect(found).toBe(expected);
    });
  });
});

/** Restarts every member until it is stopped or exits with 78, like the systemd unit. `ID.pid` has its process ID. */
const SUPERVISOR = `
node() {
  [ "$1" = member.mjs ] || { command node "$@"; return; }
  trap 'kill $!; wait $!; exit' TERM
  while :; do
    '${process.execPath}' member.mjs & echo $! > $NODE_ID.pid
    wait $!
    [ $? != 78 ] || return 78
    sleep 1
  done
}
`;

describeWith([OPENSSL], 'old copies of directories, under a supervisor', () => {
  const step = (line: string, printed = ''): Call => ({ line, printed });
  const untilReady = step('until dsys raft status > /dev/null 2>&1; do sleep 1; done');
  const contradiction = callsOf(new URL('transcripts/contradicted-history.txt', import.meta.url));
  const restore = callsBetween('backups', 'Restore from volume snapshots', 'If a member stops with SafetyViolation');
  const tasks = {
    'restoring volume snapshots keeps the newest copy': restore,
    "keeping a history keeps the stopped member's writes": [
      ...contradiction,
      ...callsBetween('backups', 'Keep its history', 'Discard its history'),
      ...restore.slice(restore.findIndex(({ line }) => line.startsWith('export CLUSTER'))),
    ],
    "discarding a history keeps the other members' writes": [
      ...contradiction,
      ...callsBetween('backups', 'Discard its history', 'Clear the mark'),
      untilReady,
      step('node client.mjs cy', 'ada,eve,cy'),
    ],
    'clearing the mark resumes the old cluster, once a majority has its history': [
      ...contradiction,
      step('kill $(jobs -p); wait; rm -r data/n2; mv intact/n2 data'),
      step('NODE_ID=n2 DATA_DIR=data/n2 ADMIN=127.0.0.1:9002 node member.mjs &'),
      ...callsBetween('backups', 'Clear the mark', 'Disaster recovery'),
      untilReady,
      step('node client.mjs cy', 'ada,bob,cy'),
    ],
  };

  describe.each(['raft', 'paxos'])('%s', (family) => {
    const translate = (text: string) => text.replaceAll('raft', family).replaceAll('RAFT', family.toUpperCase());
    beforeAll(() => installBundle(programs, `@dsys/${family}`, ['service']));

    test.for(Object.entries(tasks))('%s', { timeout: 300_000 }, async ([, calls], { onTestFinished }) => {
      const folder = mkdtempSync(join(programs, 'copies-'));
      writeGuideFiles(folder, 'deploying');
      for (const file of readdirSync(folder).map((name) => join(folder, name))) {
        writeFileSync(file, translate(readFileSync(file, 'utf8')));
      }
      const shell = await Shell.open(folder, setup + SUPERVISOR);
      onTestFinished(() => shell.close());

      for (const { line, printed } of [...callsIn(read('deploying')), ...calls]) {
        const { found, expected } = await shell.run(step(translate(line), translate(printed)));
        expect(found, line).toBe(expected);
      }
    });
  });
});

describeWith([CURL, OPENSSL], 'from one process to three machines', () => {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'raft-three-'));
  let shell: Shell;
  beforeAll(async () => {
    makeCertificates(join(folder, 'certs'));
    shell = await Shell.open(folder, httpKvSetup);
  });
  afterAll(() => {
    shell.close();
    remove();
  });

  test.each(one)('$line', async (call) => {
    const { found, expected } = await shell.run(call);
    expect(found).toBe(expected);
  });
});

describeWith([CURL], 'operating Raft', () => {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'raft-operating-'));
  let shell: Shell;
  beforeAll(async () => {
    shell = await Shell.open(folder, httpKvSetup);
    for (const call of one.slice(0, tlsFrom)) await shell.run(call);
    const urls = [9001, 9002, 9003].map((port) => `http://127.0.0.1:${port}`).join();
    await shell.run({ line: `export DSYS_RAFT_URL=${urls}`, printed: '' });
  }, 120_000);
  afterAll(() => {
    shell.close();
    remove();
  });

  test.each(callsOf(new URL('transcripts/http-kv-operations.txt', import.meta.url)))('$line', async (call) => {
    const { found, expected } = await shell.run(call);
    expect(found).toBe(expected);
  });
});

/** Creates certificates as the guide describes, plus one for the operator. */
function makeCertificates(folder: string): void {
  mkdirSync(folder);
  const page = readFileSync(new URL('security.md', GUIDE), 'utf8');
  const commands = [...page.matchAll(/^```sh\n(.*?)^```$/gms)].slice(0, 4).map(([, text]) => text!);
  const script = commands.join('\n').replaceAll('in n1 n2 n3;', 'in n1 n2 n3 me;');
  execFileSync('sh', ['-e', '-c', script], { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
}
