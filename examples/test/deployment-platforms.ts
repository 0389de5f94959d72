/** Reads the deployment example's files, and returns the command and environment that each platform would run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse, parseAllDocuments } from 'yaml';

export const EXAMPLE = fileURLToPath(new URL('../services/deployment', import.meta.url));
export const read = (file: string): string => readFileSync(join(EXAMPLE, file), 'utf8');

export type Variables = Record<string, string>;

export interface Program {
  /** The number of the member on whose machine it runs, from 0. */
  readonly member: number;
  readonly command: readonly string[];
  readonly env: Variables;
  readonly workingDirectory: string;
  /** Volume names by the path at which the program sees them. */
  readonly mounts: Variables;
}

export interface Probe {
  readonly port: number;
  readonly path: string;
}

export interface Platform {
  readonly name: string;
  /** The liveness probe and the readiness probe. */
  readonly probes: readonly [Probe, Probe];
  /** `once` has the variables that apply only to a first start or a restore. */
  member(member: number, secrets: Variables, once?: Variables): Program;
}

export interface PlatformWithBackups extends Platform {
  backup(secrets: Variables): Program;
  restore(secrets: Variables, once: Variables): Program;
}

const pairsIn = (text: string, pattern: RegExp): Variables =>
  Object.fromEntries(Array.from(text.matchAll(pattern), ([, name, value]) => [name, value]));
export const variablesIn = (text: string): Variables => pairsIn(text, /^(\w+)=(.*)$/gm);

const dockerfile = read('Dockerfile');
export const instruction = (name: string): string[] =>
  JSON.parse(new RegExp(`^${name} (\\[.*\\])$`, 'm').exec(dockerfile)![1]!);
const IMAGE = {
  command: instruction('ENTRYPOINT'),
  env: pairsIn(dockerfile.replace('$PATH', '/usr/bin:/bin'), /^ENV (\w+)=(.*)$/gm),
  workingDirectory: /^WORKDIR (.*)$/m.exec(dockerfile)![1]!,
};
const PROBES = [
  { port: 7000, path: '/live' },
  { port: 9002, path: '/ready' },
] as const;

type Reference = { name: string; key?: string; optional?: boolean };

/** The fields of a pod's specification that the example uses. */
export interface PodSpec {
  readonly restartPolicy?: string;
  readonly containers: readonly {
    image: string;
    command?: string[];
    envFrom: { secretRef?: Reference; configMapRef?: Reference }[];
    env: { name: string; value?: string; valueFrom?: { secretKeyRef?: Reference } }[];
    volumeMounts: { name: string; mountPath: string }[];
    readinessProbe?: { httpGet: Probe };
  }[];
  readonly volumes?: readonly { name: string; persistentVolumeClaim?: { claimName: string } }[];
}

/** Resolves a pod as the kubelet does. `sources` has keys such as `secret/guests` and `configmap/guests`. */
export function programOfPod(name: string, spec: PodSpec, sources: Record<string, Variables>): Program {
  const container = spec.containers[0]!;
  const source = (kind: string, { name, optional }: Reference): Variables => {
    if (!optional && sources[`${kind}/${name}`] === undefined) throw new Error(`there is no ${kind} ${name}`);
    return sources[`${kind}/${name}`] ?? {};
  };
  const env = { ...IMAGE.env };
  for (const { secretRef, configMapRef } of container.envFrom)
    Object.assign(env, secretRef ? source('secret', secretRef) : source('configmap', configMapRef!));
  for (const { name: variable, value, valueFrom } of container.env) {
    const secret = valueFrom?.secretKeyRef;
    env[variable] = value ?? (secret ? source('secret', secret)[secret.key!]! : name);
  }
  // A StatefulSet names a claim after its template and its pod.
  const claimOf = (volume: string) =>
    spec.volumes?.find((each) => each.name === volume)?.persistentVolumeClaim?.claimName ?? `${volume}-${name}`;
  const mounts = Object.fromEntries(container.volumeMounts.map((each) => [each.mountPath, claimOf(each.name)]));
  const member = Number(/^guests-(\d)$/.exec(name)?.[1] ?? 0);
  return { ...IMAGE, member, command: container.command ?? IMAGE.command, env, mounts };
}

const objects = ['guests.yaml', 'restore-job.yaml'].flatMap((file) =>
  parseAllDocuments(read(`kubernetes/${file}`)).map((document) => document.toJS()),
);
const objectOf = (kind: string) => objects.find((object) => object.kind === kind);
const memberPod = objectOf('StatefulSet').spec.template.spec;
const sourcesOf = (secrets: Variables, once?: Variables) => ({
  'secret/guests': secrets,
  'configmap/guests': objectOf('ConfigMap').data,
  ...(once && { 'configmap/guests-once': once }),
});

export const KUBERNETES: PlatformWithBackups = {
  name: 'kubernetes',
  probes: [memberPod.containers[0].livenessProbe.httpGet, memberPod.containers[0].readinessProbe.httpGet],
  member: (member, secrets, once) => programOfPod(`guests-${member}`, memberPod, sourcesOf(secrets, once)),
  backup: (secrets) =>
    programOfPod('backup', objectOf('CronJob').spec.jobTemplate.spec.template.spec, sourcesOf(secrets)),
  restore: (secrets, once) => programOfPod('restore', objectOf('Job').spec.template.spec, sourcesOf(secrets, once)),
};

function programOfUnit(unit: string, member: number, secrets: Variables, once: Variables = {}): Program {
  const text = read(`systemd/${unit}.service`);
  const settings = variablesIn(text);
  const files: Record<string, Variables> = {
    '/etc/guests/secret.env': secrets,
    '/etc/guests/guests.env': { ...variablesIn(read('systemd/guests.env')), NODE_ID: `n${member + 1}` },
    '-/run/guests-once.env': once,
  };
  const { StateDirectory: state, RequiresMountsFor: backups } = settings;
  return {
    member,
    command: settings['ExecStart']!.split(' '),
    env: Object.assign({}, ...Array.from(text.matchAll(/^EnvironmentFile=(.*)$/gm), ([, file]) => files[file!])),
    workingDirectory: settings['WorkingDirectory']!,
    mounts: {
      ...(state && { [`/var/lib/${state}`]: `data-guests-${member}` }),
      ...(backups && { [backups]: 'guests-backups' }),
    },
  };
}

export const SYSTEMD_UNITS: PlatformWithBackups = {
  name: 'systemd',
  probes: PROBES,
  member: (member, secrets, once) => programOfUnit('guests', member, secrets, once),
  backup: (secrets) => programOfUnit('guests-backup', 1, secrets),
  restore: (secrets, once) => programOfUnit('guests-restore', 0, secrets, once),
};

export const COMPOSE: Platform = {
  name: 'compose',
  probes: PROBES,
  member(member, secrets, once = {}) {
    const text = read('compose.yaml').replace(/\$\{(\w+):-(\w+)\}/g, (_, name, fallback) => once[name] ?? fallback);
    const { environment, volumes } = parse(text, { merge: true }).services[`n${member + 1}`];
    const [volume, path] = volumes[0].split(':');
    return { ...IMAGE, member, env: { ...IMAGE.env, ...secrets, ...environment }, mounts: { [path]: volume } };
  },
};
