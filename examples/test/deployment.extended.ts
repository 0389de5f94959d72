/** Takes the deployment example through its life, with each platform's own commands and environment as local processes. */
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { CURL, newFolder, OPENSSL, PROMETHEUS, pathOf, SYSTEMD, testWith } from '@dsys/machine-kit';
import { freePort, portOf } from '@dsys/machine-kit/ports';
import { connect } from '@dsys/raft/service';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  EXAMPLE,
  KUBERNETES,
  type PlatformWithBackups,
  read,
  SYSTEMD_UNITS,
  type Variables,
} from './deployment-platforms.ts';
import { execute, POLLING, type Release, Site, type Supervised, startServer, writeScript } from './deployment-site.ts';

const ALL = [0, 1, 2];
const FAILED_TRIAL = 'This code diverged during its trial.';
const SERVING = { port: 7000, path: '/ready' };

testWith([SYSTEMD], 'systemd accepts the units', async () => {
  const folder = newFolder('units-');
  const units = readdirSync(join(EXAMPLE, 'systemd')).filter((name) => /\.(service|timer)$/.test(name));
  for (const name of units)
    writeFileSync(join(folder, name), read(`systemd/${name}`).replace('/usr/bin/node', process.execPath));
  const output = await execute(pathOf(SYSTEMD), ['verify', '--man=no', ...units.map((name) => join(folder, name))]);
  expect([units.length, output]).toEqual([4, { stdout: '', stderr: '' }]);
});

/** Starts Prometheus with the example's configuration, but without its delays. Returns a function that runs a query. */
async function startPrometheus(site: Site, { name }: PlatformWithBackups) {
  const [folder, address] = [site.volume('prometheus'), `127.0.0.1:${await freePort()}`];
  const config = site.withLocalAddresses(read(`${name}/prometheus.yml`)).replace('15s', '1s');
  writeFileSync(join(folder, 'prometheus.yml'), `global: { evaluation_interval: 500ms }\n${config}`);
  writeFileSync(join(folder, 'alerts.yml'), read('../monitoring/alerts.yml').replace(/for: \w+/g, 'for: 0s'));
  for (const file of [`${name}/backup-alert.yml`, 'metrics-token'])
    cpSync(join(site.project(), file), join(folder, basename(file)));
  startServer(pathOf(PROMETHEUS), [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/data`,
    `--web.listen-address=${address}`,
  ]);
  /** Returns the instances that match. */
  return async (query: string): Promise<string[]> => {
    const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
    const { data } = (await response.json()) as { data: { result: { metric: { instance: string } }[] } };
    return data.result.map(({ metric }) => metric.instance);
  };
}

type Restart = (member: number, release: Release) => Promise<void>;

/** Replaces one pod at a time, as a StatefulSet does. `deployment-kubernetes.long.ts` has the real controller. */
async function rollPods(site: Site, release: Release, restart: Restart): Promise<void> {
  for (const member of [2, 1, 0]) {
    await restart(member, release);
    const hasFailed = () => release === 'edited' && site.log.includes(FAILED_TRIAL);
    const hasEnded = async () => hasFailed() || (await site.statusOf(member, KUBERNETES.probes[1])) === 200;
    await expect.poll(hasEnded, POLLING).toBe(true);
    if (hasFailed()) throw new Error(FAILED_TRIAL);
  }
}

/** Runs `systemd/rolling-update.sh`. Its `ssh` and `rsync` are replaced by scripts that act on the local members. */
async function rollUnits(site: Site, release: Release, restart: Restart, flags: string[] = []): Promise<string> {
  const server = createServer(async (request, response) => {
    const [host, program, ...args] = (await text(request)).split(' ');
    const local = args.map((word) => site.withLocalAddresses(word, Number(host)));
    try {
      if (program === 'curl') response.write((await execute(pathOf(CURL), local, { env: {} })).stdout);
      else if (args[0] === 'restart') await restart(Number(host), release);
      else if (args[0] === 'show') response.write(String(site.exits[Number(host)]));
      else response.write(site.log.slice(-4_000));
      response.end();
    } catch (error) {
      response.writeHead(500).end((error as { stdout?: string }).stdout);
    }
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const bin = site.volume('bin');
  writeScript(join(bin, 'rsync'), 'true');
  writeScript(join(bin, 'ssh'), `exec ${pathOf(CURL)} -s --fail-with-body -d "$*" 127.0.0.1:${portOf(server)}`);
  const env = { PATH: `${bin}:/usr/bin:/bin` };
  const options = { cwd: site.project(release), env };
  return (await execute('systemd/rolling-update.sh', [...flags, '2', '1', '0'], options)).stdout;
}

/** Replacements for each platform's programs. They report a member that keeps exiting after its update. */
const CRASH_LOOPS = {
  systemd: {
    rsync: 'true',
    ssh: `case "$*" in
      *NRestarts*) echo >> restarts; wc -l < restarts ;;
      *journalctl*) echo replay-mismatch ;;
      'guests-2 curl'*) exit 7 ;;
      *curl*) echo 200 ;;
    esac`,
  },
  kubernetes: {
    kubectl: `case "$*" in
      rollout*) exit 1 ;;
      exec*) echo 200 ;;
      'get statefulset'*) echo 3 ;;
      get*) printf '%s\\n' 'guests-1 1/1 Running 0 1d' 'guests-2 0/1 CrashLoopBackOff 1 9s' ;;
      'logs guests-2'*) echo replay-mismatch ;;
    esac`,
  },
};

test.each(Object.entries(CRASH_LOOPS))('%s: an update stops at a member that exits', async (name, programs) => {
  const cwd = newFolder('crash-loop-');
  for (const [program, script] of Object.entries(programs)) writeScript(join(cwd, program), script);
  const options = { cwd, env: { PATH: `${cwd}:/usr/bin:/bin` } };
  const update = execute(join(EXAMPLE, name, 'rolling-update.sh'), ['guests-2', 'guests-1'], options);
  await expect(update).rejects.toThrow(
    /replay-mismatch\nThe update stopped at guests-2: The member exited.*exceptions/,
  );
});

test('systemd: an update stops at once at a member that exits and is not restarted', async () => {
  const cwd = newFolder('failed-unit-');
  const ssh = CRASH_LOOPS.systemd.ssh.replace(
    'echo >> restarts; wc -l < restarts',
    'echo 0 ;; *ActiveState*) echo failed',
  );
  for (const [program, script] of Object.entries({ rsync: 'true', sleep: 'exit 1', ssh }))
    writeScript(join(cwd, program), script);
  const options = { cwd, env: { PATH: `${cwd}:/usr/bin:/bin` } };
  const update = execute(join(EXAMPLE, 'systemd/rolling-update.sh'), ['guests-2', 'guests-1'], options);
  await expect(update).rejects.toThrow('The update stopped at guests-2: The member exited');
});

test.each([
  ['no pod', 'a b c', true],
  ['only some pods', 'a e f', true],
  ['every pod', 'd e f', false],
])('kubernetes: if an update has replaced %s, none keeps its old settings', async (_, uids, restarts) => {
  const cwd = newFolder('settings-');
  writeScript(join(cwd, 'sleep'), 'true');
  writeScript(
    join(cwd, 'kubectl'),
    `case "$*" in
      exec*) echo 200 ;;
      'get statefulset'*) echo 3 ;;
      'apply -f -') if grep -q 'kind: StatefulSet'; then touch '${cwd}/updated'; fi ;;
      'get pods'*) if [ -e '${cwd}/updated' ]; then echo ${uids}; else echo a b c; fi ;;
      'rollout restart'*) echo restarted ;;
    esac`,
  );
  const options = { cwd, env: { PATH: `${cwd}:/usr/bin:/bin` } };
  const { stdout } = await execute(join(EXAMPLE, 'kubernetes/rolling-update.sh'), options);
  expect(stdout).toBe(`${restarts ? 'restarted\n' : ''}The release is active.\n`);
});

/** Replacements for each platform's programs. A member's probe `/release` answers with the file that has its name. */
const PASSED_TRIALS = {
  systemd: { rsync: 'true', ssh: 'case "$*" in */release) cat "$ANSWERS/$1" ;; *curl*) echo 200 ;; esac' },
  kubernetes: {
    kubectl: `case "$*" in
      */release) cat "$ANSWERS/$2" ;;
      exec*) echo 200 ;;
      'get statefulset'*) echo 2 ;;
    esac`,
  },
};

describe.each(Object.entries(PASSED_TRIALS))('%s: after the last trial', (name, programs) => {
  /** Runs an update in which `guests-1` is asked first. Instead of sleeping, the script prints a line. */
  function update(first: string, second: string) {
    const cwd = newFolder('release-');
    for (const [program, script] of Object.entries({ ...programs, sleep: 'echo slept' }))
      writeScript(join(cwd, program), script);
    writeFileSync(join(cwd, 'guests-1'), first);
    writeFileSync(join(cwd, 'guests-0'), second);
    const options = { cwd, env: { PATH: `${cwd}:/usr/bin:/bin`, ANSWERS: cwd } };
    return execute(join(EXAMPLE, name, 'rolling-update.sh'), ['guests-1', 'guests-0'], options);
  }

  test("a manual release ends the update in one round, with every member's warnings and the command", async () => {
    const { stdout } = await update('no warnings\n202', 'command-omitted: add\n202');
    expect(stdout.split('\n')).toEqual([
      'slept',
      'guests-1: no warnings',
      'guests-0: command-omitted: add',
      expect.stringContaining('awaits activation'),
      expect.stringContaining('dsys raft activate'),
      '',
    ]);
  });

  test('a manual release fails the update if only the last member reports a failure', async () => {
    await expect(update('no warnings\n202', 'lacks host\n409')).rejects.toThrow(/is not active.*\nlacks host/);
  });

  test.each(['starting\n503', ''])('a manual release fails the update if a member answers %j', async (answer) => {
    await expect(update('no warnings\n202', answer)).rejects.toThrow(/Do not activate.*: guests-0\./);
  });

  test('a release that stays pending for another reason fails the update after all rounds', async () => {
    await expect(update('n1 lacks add\n503', 'starting\n503')).rejects.toMatchObject({
      stdout: 'slept\n'.repeat(60),
      stderr: expect.stringContaining('n1 lacks add'),
    });
  });
});

testWith(
  [OPENSSL],
  'a removed member logs one line, and exits with a status that systemd does not restart',
  async () => {
    const site = await Site.open();
    const programOf = (member: number) => SYSTEMD_UNITS.member(member, site.secrets, { CREATE: 'if-all-empty' });
    for (const member of [0, 1]) site.supervise(() => programOf(member));
    function runThird() {
      const { command, ...options } = site.localize(programOf(2));
      const running = execute(command[0]!, command.slice(1), options);
      onTestFinished(() => void running.child.kill('SIGKILL'));
      return running.catch((error) => error);
    }

    const firstRun = runThird();
    for (const member of ALL)
      await expect.poll(() => site.statusOf(member, SYSTEMD_UNITS.probes[1]), POLLING).toBe(200);
    const { env } = programOf(0);
    const urls = '10.0.0.1:9001,10.0.0.2:9001,10.0.0.3:9001'.replace(/[^,]+/g, 'http://$&');
    await site.run({
      ...programOf(0),
      command: [join(site.project(), 'node_modules/.bin/dsys'), 'raft', 'remove', 'n3', '--yes'],
      env: { ...env, DSYS_RAFT_URL: urls },
    });

    const status = Number(/^RestartPreventExitStatus=(\d+)$/m.exec(read('systemd/guests.service'))![1]);
    for (const { code, stdout, stderr } of [await firstRun, await runThird()]) {
      expect([code, stderr, stdout.match(/was removed from the cluster/g)?.length]).toEqual([status, '', 1]);
    }
  },
);

for (const [platform, roll] of [
  [KUBERNETES, rollPods],
  [SYSTEMD_UNITS, rollUnits],
] as const)
  testWith([PROMETHEUS, CURL, OPENSSL], `${platform.name}: alert, backup, rolling update and restore`, async () => {
    const site = await Site.open();
    const instances = await startPrometheus(site, platform);
    const gate = platform.probes[1];
    let variables: Variables = { CREATE: 'if-all-empty' };
    const programOf = (member: number) => platform.member(member, site.secrets, variables);
    const start = (member: number, release?: Release) => site.supervise(() => programOf(member), release);
    const isReady = (member: number) => expect.poll(() => site.statusOf(member, gate), POLLING).toBe(200);
    const add = (...names: string[]) => site.runClient(programOf(0), names);
    const restore = (once: Variables) => site.run(platform.restore(site.secrets, once));
    for (const name of ['CLIENT_SECRET', 'DSYS_ADMIN_TOKEN']) {
      await expect(site.run(platform.member(0, { ...site.secrets, [name]: '' }))).rejects.toThrow(`${name} is not set`);
    }
    await expect(restore({ CLUSTER: 'guests-2' })).rejects.toThrow('no backup in BACKUP_DIR');

    let members: Supervised[] = ALL.map((member) => start(member));
    await Promise.all(ALL.map(isReady));
    variables = {};

    // Prometheus scrapes all members with its token, and notices when one stops.
    await expect.poll(() => instances('dsys_service_ready == 1'), POLLING).toHaveLength(3);
    expect(await site.statusOf(0, { port: 9001, path: '/metrics' })).toBe(401);
    const covered = await add(...Array.from({ length: 50 }, (_, i) => `guest-${i}`));
    expect(covered).toHaveLength(50);
    await members[0]!.stop();
    await expect
      .poll(() => instances('ALERTS{alertname="DsysMemberDown", alertstate="firing"}'), POLLING)
      .toContain(site.withLocalAddresses('n1:9001'));

    // The backup does not need that member, and it deletes only expired backups.
    const backups = site.volume('guests-backups');
    for (const name of ['1999-expired.backup', '2000-kept.backup']) writeFileSync(join(backups, name), '');
    utimesSync(join(backups, '1999-expired.backup'), 0, 0);
    await site.run(platform.backup(site.secrets));
    const files = readdirSync(backups).sort();
    expect(files).toEqual(['2000-kept.backup', expect.stringMatching(/Z-guests-.*\.backup$/), 'guests.index']);
    members[0] = start(0);
    await isReady(0);

    // A rolling update waits during the trial of an edited command, and ends once that command has run.
    const restarted: number[] = [];
    const restart: Restart = async (member, release) => {
      await members[member]!.stop();
      members[member] = start(member, release);
      restarted.push(member);
    };
    const failedUpdate = roll(site, 'edited', restart).catch(String);
    await expect.poll(() => site.get(2, gate), POLLING).toEqual({ status: 503, text: 'on trial\n' });
    await expect.poll(() => site.statusOf(2, SERVING), POLLING).toBe(200);
    await add('ada');
    expect(await failedUpdate).toContain(FAILED_TRIAL);
    expect(restarted).toEqual([2]);

    // The member exits, and its code gets no second trial. It runs only while the majority needs it.
    await expect.poll(() => members[2]!.starts, POLLING).toBeGreaterThan(2);
    await add('bob');
    await members[0]!.stop();
    await expect.poll(() => site.statusOf(2, platform.probes[0]), POLLING).toBe(200);
    expect([await site.statusOf(2, gate), await add()]).toEqual([409, [...covered, 'ada', 'bob']]);
    const { starts } = members[2]!;
    members[0] = start(0);
    await isReady(0);
    await expect.poll(() => members[2]!.starts, POLLING).toBeGreaterThan(starts);

    await roll(site, 'correct', restart);
    expect(restarted).toEqual([2, 2, 1, 0]);
    expect(await add()).toEqual([...covered, 'ada', 'bob']);

    // Without their disks, the members wait instead of creating an empty cluster.
    await Promise.all(members.map((member) => member.stop('SIGKILL')));
    for (const member of ALL) rmSync(site.volume(`data-guests-${member}`), { recursive: true });
    members = ALL.map((member) => start(member));
    const health = async () => (await site.get(0, { port: 9001, path: '/ready' })).text;
    await expect.poll(health, POLLING).toContain('never');
    await expect.poll(() => site.log, POLLING).toContain('start all members once with CREATE=if-all-empty');
    await Promise.all(members.map((member) => member.stop()));
    expect(await restore({ CLUSTER: 'guests-trial' })).toContain('from    cluster guests,');

    // With CREATE left set, they do create one. Its backups never displace the real one, even once its log is longer.
    variables = { CREATE: 'if-all-empty' };
    members = ALL.map((member) => start(member));
    await Promise.all(ALL.map(isReady));
    utimesSync(join(backups, files[1]!), 0, 0);
    await expect(site.run(platform.backup(site.secrets))).rejects.toThrow('not the one in the earlier backups');
    await add(...covered, ...covered);
    await setTimeout(1000); // A backup's name has a resolution of one second.
    await expect(site.run(platform.backup(site.secrets))).rejects.toThrow('not the one in the earlier backups');
    await Promise.all(members.map((member) => member.stop()));
    await expect(restore({ CLUSTER: 'guests-2' })).rejects.toThrow('Name a file in BACKUP');

    // The restore refuses the old name, and returns every write that the backup covered.
    await expect(restore({})).rejects.toThrow('Give CLUSTER a new name');
    variables = { CLUSTER: 'guests-2', ADD_MEMBERS: programOf(0).env['MEMBERS']!.replace(/=[^,]*/g, '') };
    await restore({ ...variables, BACKUP: files[1]! });
    members = ALL.map((member) => start(member));
    await Promise.all(ALL.map(isReady));
    await members[0]!.stop();
    expect(await add('cy')).toEqual([...covered, 'cy']);
  });

/** Creates a cluster under systemd. */
async function startUnits(release: Release) {
  const site = await Site.open();
  const programOf = (member: number) => SYSTEMD_UNITS.member(member, site.secrets, { CREATE: 'if-all-empty' });
  const members = ALL.map((member) => site.supervise(() => programOf(member), release));
  const restart: Restart = async (member, next) => {
    await members[member]!.stop();
    members[member] = site.supervise(() => programOf(member), next);
  };
  const gates = () => Promise.all(ALL.map((member) => site.statusOf(member, SYSTEMD_UNITS.probes[1])));
  const allReady = () => expect.poll(gates, POLLING).toEqual([200, 200, 200]);
  await allReady();
  return { site, members, program: programOf(0), restart, allReady };
}

testWith(
  [CURL, OPENSSL],
  'an update fails on a failed migration, and a correction works while members are down',
  async () => {
    const { site, members, restart, allReady } = await startUnits('correct');
    await expect(rollUnits(site, 'manual-undefined', restart)).rejects.toThrow(/is not active.*lacks state.host/s);
    await Promise.all([members[1]!.stop(), members[2]!.stop()]);
    await expect(rollUnits(site, 'correct', restart)).rejects.toThrow('--correction');
    expect(await rollUnits(site, 'correct', restart, ['--correction'])).toContain('The release is active');
    await allReady();
  },
);

testWith([CURL, OPENSSL], 'a manual release shows its warnings, and the printed command activates it', async () => {
  const { site, program, restart } = await startUnits('correct');
  await site.runClient(program, ['ada']);

  const output = await rollUnits(site, 'manual', restart);
  for (const member of ALL) expect(output).toContain(`${member}: no warnings`);
  expect(output).toContain('awaits activation');
  expect(await site.runClient(program)).toEqual(['ada']);

  const settings = site.volume('settings');
  const { DSYS_RAFT_URL, PATH } = site.localize(program).env;
  writeFileSync(join(settings, 'guests.env'), `DSYS_RAFT_URL=${DSYS_RAFT_URL}\nPATH=${PATH}\n`);
  cpSync(join(site.project(), 'secret.env'), join(settings, 'secret.env'));
  const command = output.split("'").at(-2)!;
  expect(read('README.md')).toContain(command);
  await execute('/bin/sh', ['-c', `${command.replaceAll('/etc/guests', settings)} --yes`], { env: {} });
  expect(await site.runClient(program)).toEqual(['grace', 'ada']);
});

testWith(
  [CURL, OPENSSL],
  'following the messages repairs a command that reads a clock, and loses no write',
  async () => {
    const { site, program, restart, allReady } = await startUnits('local-time');
    const { CLUSTER, MEMBERS, CLIENT_SECRET } = site.localize(program).env;
    const members = Object.fromEntries(MEMBERS!.split(',').map((member) => member.split('=')));
    const client = await connect({ name: CLUSTER!, members, secret: CLIENT_SECRET!, log: () => undefined });
    const acknowledged: string[] = [];
    let isBusy = true;
    const traffic = (async () => {
      for (let i = 0; isBusy; i++) {
        await client.call.add(`guest-${i}`).then(
          () => acknowledged.push(`guest-${i}`),
          () => undefined,
        );
        await setTimeout(50);
      }
    })();
    const stopTraffic = () => {
      isBusy = false;
      return client.close().then(() => traffic);
    };
    onTestFinished(stopTraffic);

    const advice = /reads anything but its state.*deploy a new version.*run \\"(dsys raft repair --from) ID/;
    await expect.poll(() => site.log, POLLING).toMatch(advice);
    expect(await rollUnits(site, 'cluster-time', restart, ['--correction'])).toContain('The release is active');
    await site.run({ ...program, command: [...advice.exec(site.log)![1]!.split(' '), 'n1', '--yes'] });
    await allReady();

    const count = acknowledged.length;
    await expect.poll(() => acknowledged.length, POLLING).toBeGreaterThan(count);
    await stopTraffic();
    const names = (await site.runClient(program)).map((guest) => guest.split('@')[0]);
    expect(names).toEqual(expect.arrayContaining(acknowledged));
    expect(site.log).not.toContain(FAILED_TRIAL);
  },
);

testWith([OPENSSL], 'a member that has kept five replaced states is not restarted again', async () => {
  const site = await Site.open();
  const script = `
    import { restartAfterSecondExclusion } from './exclusion-restart.mjs';
    const stop = () => console.log('stopped');
    const onExcluded = restartAfterSecondExclusion({ dir: '..', delayMs: 0, stop, log: console.log });
    onExcluded();
    onExcluded();`;
  const keepState = (index: number) => writeFileSync(join(site.volume('snapshots'), `replaced-state-${index}-1`), '');
  const exclude = () => execute(process.execPath, ['--input-type=module', '-e', script], { cwd: site.project() });
  for (const index of [1, 2, 3, 4]) keepState(index);
  expect((await exclude()).stdout).toContain('stopped');
  keepState(5);
  expect((await exclude()).stdout).toMatch(/^error .* stays excluded.* move the replaced-state files .*\n$/);
});

testWith([OPENSSL], 'create-secrets.sh does not overwrite secrets', async () => {
  const site = await Site.open();
  await expect(execute('./create-secrets.sh', { cwd: site.project() })).rejects.toThrow('secret.env');
  expect(readFileSync(join(site.project(), 'secret.env'), 'utf8')).toContain(site.secrets['CLUSTER_SECRET']);
});
