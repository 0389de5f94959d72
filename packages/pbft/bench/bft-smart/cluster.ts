/** Builds BFT-SMaRt from a checkout of https://github.com/bft-smart/library, and starts four replicas on loopback. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, cp, mkdir, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@dsys/machine-kit/ports';
import { type ServedCluster, startProcesses } from '../served-processes.ts';

const NETTY = ['buffer', 'codec', 'common', 'handler', 'resolver', 'transport'].map((name) => `netty-${name}`);
const JARS = [...NETTY, 'jctools-core', 'bcprov', 'commons-codec', 'slf4j-api', 'slf4j-simple'].map(
  (name) => `/usr/share/java/${name}.jar`,
);
const PACKAGES = 'default-jdk-headless libnetty-java libbcprov-java libcommons-codec-java libslf4j-java';

/** Time in which the slowest replica can finish a load. */
const DRAIN_MS = 300;

/** The lines that each mode appends to the `system.config` of the checkout. */
const SETTINGS = {
  default: [],
  signed: [
    'system.communication.useSignatures = 1',
    'system.totalordermulticast.log_to_disk = true',
    'system.totalordermulticast.sync_log = true',
    'system.totalordermulticast.checkpoint_to_disk = true',
    'system.totalordermulticast.sync_ckp = true',
  ],
};

/** Starts the processes, with their classes, configuration and data in an empty folder. */
export async function startBftSmart(
  folder: string,
  checkout: string,
  mode: keyof typeof SETTINGS,
): Promise<ServedCluster> {
  const missing = JARS.find((jar) => !existsSync(jar));
  if (missing !== undefined) throw new Error(`${missing} does not exist; install Debian's ${PACKAGES}`);
  const classPath = [folder, ...JARS].join(delimiter);
  const sources = ['Replica.java', 'Client.java'].map((name) => fileURLToPath(new URL(name, import.meta.url)));
  const paths = ['-cp', classPath, '-sourcepath', join(checkout, 'src/main/java'), '-d', folder];
  execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-encoding', 'UTF-8', ...paths, ...sources], { stdio: 'pipe' });

  const ids = ['0', '1', '2', '3'];
  const hosts: string[] = [];
  for (const id of ids) hosts.push(`${id} 127.0.0.1 ${await freePort()} ${await freePort()}`);
  await cp(join(checkout, 'config'), join(folder, 'config'), { recursive: true });
  await writeFile(join(folder, 'config/hosts.config'), hosts.join('\n'));
  await appendFile(join(folder, 'config/system.config'), ['', ...SETTINGS[mode]].join('\n'));
  await mkdir(join(folder, 'files'));

  const properties = [
    '-Djava.security.properties=config/java.security',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
  ];
  const java = ['java', '-Xmx1g', ...properties, '-cp', classPath] as const;
  const cluster = await startProcesses({
    replicas: ids.map((id) => [...java, 'Replica', id]),
    clients: [...java, 'Client'],
    cwd: folder,
  });
  return suspendedWhileIdle(cluster);
}

/**
 * Suspends the processes after each load, because they would take processor time from the other systems: the 16 reply
 * threads of an idle replica wake up every 10 ms (`ReplyManager.java`), and the JIT compiler keeps working. The view
 * does not change meanwhile, because only a pending request can time out (`RequestsTimer.java`).
 */
function suspendedWhileIdle(cluster: ServedCluster): ServedCluster {
  let suspension: NodeJS.Timeout | undefined;

  function resume(): void {
    clearTimeout(suspension);
    cluster.kill('SIGCONT');
  }

  return {
    ...cluster,
    async measure(load, seconds) {
      resume();
      const measurement = await cluster.measure(load, seconds);
      suspension = setTimeout(() => cluster.kill('SIGSTOP'), DRAIN_MS);
      return measurement;
    },
    async close() {
      resume();
      await cluster.close();
    },
  };
}
