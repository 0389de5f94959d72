/**
 * Runs the deployment example's scripts with a real kubectl, API server and controllers. The test takes the kubelet's
 * place: it runs each pod as a local process, and reports its readiness and its exit.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { APISERVER, type ApiServer, command, ETCD, OPENSSL, pathOf, startApiServer, testWith } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { openLog } from '@dsys/wal/file';
import { expect, onTestFinished, vi } from 'vitest';
import { KUBERNETES, type PodSpec, type Program, programOfPod, read, type Variables } from './deployment-platforms.ts';
import { execute, POLLING, type Release, Site, type Supervised, startServer, writeScript } from './deployment-site.ts';

const CONTROLLERS = command('kube-controller-manager', "(not in Debian: use conda-forge's kubernetes-server)");
const KUBECTL = command('kubectl', "(use conda-forge's kubernetes-client)");
const DEFAULT = '/api/v1/namespaces/default';
/** The test runs the commands of this pod itself. */
const SHELL_POD = 'guests-shell';

interface ApiObject {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly data: Variables;
  readonly spec: PodSpec;
  readonly status: {
    readonly phase: string;
    readonly reason?: string;
    readonly conditions?: { type: string; status: string }[];
  };
}

const summaryOf = ({ phase, reason, conditions }: ApiObject['status']) =>
  [phase, reason, conditions?.[0]?.status].join();

const listOf = async ({ send }: ApiServer, kind: string) =>
  ((await json(await send('GET', `${DEFAULT}/${kind}`))) as { items: ApiObject[] }).items;

/** A claim that is created again gets an empty folder. */
async function resolve(api: ApiServer, { metadata, spec }: ApiObject): Promise<Program> {
  const sources: Record<string, Variables> = {};
  for (const { metadata, data } of await listOf(api, 'configmaps')) sources[`configmap/${metadata.name}`] = data;
  for (const { metadata, data } of await listOf(api, 'secrets'))
    sources[`secret/${metadata.name}`] = Object.fromEntries(
      Object.entries(data).map(([key, value]) => [key, atob(value)]),
    );
  const program = programOfPod(metadata.name, spec, sources);
  const claims = new Map(
    (await listOf(api, 'persistentvolumeclaims')).map(({ metadata }) => [metadata.name, metadata.uid]),
  );
  const mounts = Object.entries(program.mounts).map(([path, claim]) => [path, claims.get(claim)]);
  return { ...program, mounts: Object.fromEntries(mounts) };
}

/** Returns a function that brings the local processes and the pods' status up to date. */
function kubeletOf(site: Site, api: ApiServer): () => Promise<void> {
  const members = new Map<string, Supervised>();
  const jobPhases = new Map<string, string>();

  async function statusOf(pod: ApiObject): Promise<ApiObject['status']> {
    const { name, uid } = pod.metadata;
    const { image, readinessProbe } = pod.spec.containers[0]!;
    if (pod.spec.restartPolicy === 'Never') {
      const run = async () =>
        site.run(await resolve(api, pod)).then(
          () => 'Succeeded',
          () => 'Failed',
        );
      jobPhases.set(uid, jobPhases.get(uid) ?? (await run()));
      return { phase: jobPhases.get(uid)! };
    }
    if (!members.has(uid)) {
      const program = await resolve(api, pod);
      members.set(
        uid,
        site.supervise(() => program, (/edited|held/.exec(image)?.[0] as Release) ?? 'correct'),
      );
    }
    const isReady = (await site.statusOf(Number(name.at(-1)), readinessProbe!.httpGet)) === 200;
    const isLooping = members.get(uid)!.starts > 2;
    return {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
      ...(isLooping && { reason: 'CrashLoopBackOff' }),
    };
  }

  return async () => {
    const pods = (await listOf(api, 'pods')).filter(({ metadata }) => metadata.name !== SHELL_POD);
    for (const [uid, member] of members) if (!pods.some(({ metadata }) => metadata.uid === uid)) await member.stop();
    for (const pod of pods) {
      const status = await statusOf(pod);
      if (summaryOf(status) !== summaryOf(pod.status))
        await text(await api.send('PUT', `${DEFAULT}/pods/${pod.metadata.name}/status`, { ...pod, status }));
    }
  };
}

/** Returns a folder with a `kubectl` that runs the command of `exec` locally, because that needs a kubelet. */
function installKubectl(site: Site): string {
  const cases = [0, 1, 2].map((member) => {
    const gate = site.withLocalAddresses('http://127.0.0.1:9002', member);
    return `'exec guests-${member}') exec '${process.execPath}' -e "$6" "${gate}/\${7##*/}" ;;`;
  });
  writeScript(
    join(site.volume('bin'), 'kubectl'),
    `case "$1 $2" in ${cases.join(' ')} esac; exec '${pathOf(KUBECTL)}' "$@"`,
  );
  return site.volume('bin');
}

async function startControlPlane(site: Site): Promise<ApiServer> {
  const [clients, peers] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  startServer(pathOf(ETCD), [
    `--data-dir=${site.folder}/etcd`,
    `--listen-client-urls=${clients}`,
    `--advertise-client-urls=${clients}`,
    `--listen-peer-urls=${peers}`,
    `--initial-advertise-peer-urls=${peers}`,
    `--initial-cluster=default=${peers}`,
  ]);
  const api = await startApiServer(clients);
  await expect.poll(async () => text(await api.send('GET', '/readyz')), POLLING).toBe('ok');
  const controllers = ['statefulset', 'job', 'garbage-collector', 'persistentvolumeclaim-protection', 'serviceaccount'];
  startServer(pathOf(CONTROLLERS), [
    `--kubeconfig=${api.kubeconfig}`,
    `--controllers=${controllers.map((name) => `${name}-controller`)}`,
    '--secure-port=0', // It opens no port.
    '--leader-elect=false',
  ]);
  return api;
}

async function startKubernetes() {
  const site = await Site.open();
  const api = await startControlPlane(site);
  const sync = kubeletOf(site, api);
  let isFinished = false;
  const kubelet = (async () => {
    for (; !isFinished; await sleep(300)) await sync();
  })();
  onTestFinished(() => {
    isFinished = true;
    return kubelet;
  });

  const cwd = join(site.project(), 'kubernetes');
  const env = { PATH: `${installKubectl(site)}:/usr/bin:/bin`, HOME: site.folder, KUBECONFIG: api.kubeconfig };
  const shell = async (line: string) => (await execute('sh', ['-c', line], { cwd, env })).stdout;
  return { site, api, cwd, shell };
}

testWith(
  [APISERVER, CONTROLLERS, KUBECTL, ETCD, OPENSSL],
  'the scripts create a cluster, stop a bad update, and restore a backup after the loss of all volumes',
  async () => {
    const { site, cwd, shell } = await startKubernetes();
    const edit = (from: string, to: string) =>
      writeFileSync(join(cwd, 'guests.yaml'), readFileSync(join(cwd, 'guests.yaml'), 'utf8').replaceAll(from, to));
    const add = (CLUSTER: string, ...names: string[]) =>
      site.runClient(KUBERNETES.member(0, site.secrets, { CLUSTER }), names);
    const tags = async () =>
      (await shell("kubectl get pods --selector=app=guests --output=jsonpath='{..containers[*].image}'")).match(
        /(?<=:)\w+/g,
      );
    const gate = () => site.get(2, KUBERNETES.probes[1]);

    await shell('./create-cluster.sh');
    expect(await shell('kubectl get configmaps --output=name')).toBe('configmap/guests\n');
    await add('guests', 'ada');
    await shell('kubectl create job backup-now --from=cronjob/guests-backup');
    await shell('kubectl wait --for=condition=Complete job/backup-now --timeout=4m');

    edit('guests:1', 'guests:edited');
    const failedUpdate = shell('./rolling-update.sh').catch(String);
    await expect.poll(gate, POLLING).toEqual({ status: 503, text: 'on trial\n' });
    await add('guests', 'bob');
    expect(await failedUpdate).toContain('The update stopped at guests-2');
    await shell('kubectl delete pod guests-1');
    await expect.poll(tags, POLLING).toEqual(['1', '1', 'edited']);
    await expect(shell('./rolling-update.sh')).rejects.toThrow('guests-2');
    expect(await shell("kubectl get cronjob guests-backup --output=jsonpath='{..image}'")).toMatch(/:1$/);

    edit('guests:edited', 'guests:1');
    await shell('kubectl apply -f guests.yaml && kubectl delete pod guests-2');
    await shell('kubectl rollout status statefulset/guests');
    edit('guests:1', 'guests:held');
    await expect(shell('./rolling-update.sh')).rejects.toThrow('lacks the Array state');
    edit('guests:held', 'guests:3');
    await shell('./rolling-update.sh --correction && kubectl rollout status statefulset/guests');
    expect(await tags()).toEqual(['3', '3', '3']);
    edit('guests:3', 'guests:2');
    await shell('./rolling-update.sh');
    expect([await tags(), await add('guests')]).toEqual([
      ['2', '2', '2'],
      ['ada', 'bob'],
    ]);

    const uids = async () =>
      (await shell("kubectl get pods --selector=app=guests --output=jsonpath='{.items[*].metadata.uid}'")).split(' ');
    const oldUids = await uids();
    edit('KEEP_DAYS: "14"', 'KEEP_DAYS: "15"');
    await shell('kubectl apply -f guests.yaml'); // As an update that stopped early would.
    await shell('./rolling-update.sh');
    expect(new Set([...oldUids, ...(await uids())]).size).toBe(6);

    await shell('kubectl delete statefulset guests && kubectl delete persistentvolumeclaims --selector=app=guests');
    await expect(shell('./create-cluster.sh')).rejects.toThrow('already exists');
    edit('CLUSTER: guests', 'CLUSTER: guests-2');
    await expect(shell('./restore-cluster.sh mistyped.backup')).rejects.toThrow('The restore failed');
    await shell('./restore-cluster.sh');
    expect(await add('guests-2', 'cy')).toEqual(['ada', 'cy']);
    expect(await shell('kubectl get configmaps --output=name')).toBe('configmap/guests\n');
  },
);

testWith(
  [APISERVER, CONTROLLERS, KUBECTL, ETCD, OPENSSL],
  "the README's commands inspect, move and empty the volume of a pod that keeps crashing",
  async () => {
    const { site, api, shell } = await startKubernetes();
    const section = read('README.md').split('### A pod that keeps crashing')[1]!.split('\n#')[0]!;
    const line = (start: string) => section.slice(section.indexOf(start)).split(/[`\n]/)[0]!;
    const add = (...names: string[]) => site.runClient(KUBERNETES.member(0, site.secrets), names);
    const podOf = async (name: string) => (await listOf(api, 'pods')).find(({ metadata }) => metadata.name === name);
    await shell('./create-cluster.sh');
    await add('ada');

    const remedies = [
      (inPod) => inPod(line('dsys raft clear-mark')),
      (inPod) => inPod(line('mv ')),
      () => shell(line('kubectl delete persistentvolumeclaim')),
    ] satisfies ((inPod: (command: string) => Promise<string>) => unknown)[];

    for (const remedy of remedies) {
      // The member stops while its pod is deleted, and finds the mark when it starts again.
      await shell(
        'kubectl scale statefulset/guests --replicas=2 && kubectl wait --for=delete pod/guests-2 --timeout=2m',
      );
      await expect.poll(() => site.statusOf(2, KUBERNETES.probes[0]), POLLING).toBe(0);
      const volume = (await listOf(api, 'persistentvolumeclaims')).find(({ metadata }) =>
        metadata.name.endsWith('-2'),
      )!;
      const dir = join(site.volume(volume.metadata.uid), 'guests');
      const log = await vi.waitFor(() => openLog(dir), POLLING);
      await (await log.snapshots.create('safety-violation')).finish();
      await log.close();
      await shell('kubectl scale statefulset/guests --replicas=3');
      await expect.poll(async () => (await podOf('guests-2'))?.status.reason, POLLING).toBe('CrashLoopBackOff');

      // Attaching a terminal needs a kubelet.
      await shell(line('kubectl debug').replace('-it', '-i --attach=false'));
      const copy = (await podOf(SHELL_POD))!;
      expect(copy.metadata).not.toHaveProperty('labels');
      expect(copy.spec.containers[0]).not.toHaveProperty('livenessProbe');
      const program = await resolve(api, copy);
      const inPod = (command: string) => site.run({ ...program, command: [...program.command, '-c', command] });

      // The restarting member holds the directory's lock at times.
      await expect.poll(() => inPod(`${line('dsys raft inspect')} 2>&1 || true`), POLLING).toContain('safety mark');
      await vi.waitFor(() => remedy(inPod), POLLING);
      await shell(line('kubectl delete pod'));
      await expect.poll(() => site.statusOf(2, KUBERNETES.probes[1]), POLLING).toBe(200);
      expect(await add()).toEqual(['ada']);
    }
  },
);
