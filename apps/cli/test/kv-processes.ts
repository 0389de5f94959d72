/** Runs `dsys kv serve` as real processes, on free loopback ports. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { onTestFinished } from 'vitest';
import { file } from './dsys.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const bundles = new Bundles(root, ['src/cli.ts']);
copyFileSync(join(root, 'package.json'), join(bundles.folder, 'package.json'));
export const folder = newFolder('dsys-kv-processes-');
const SECRET = randomBytes(32).toString('hex');
export const ADMIN_TOKEN = { DSYS_ADMIN_TOKEN: randomBytes(32).toString('hex') };
export const newAddress = async () => `127.0.0.1:${await freePort()}`;

/** Starts a process. `printed` resolves once one of its streams has matched. */
export function start(program: string, args: readonly string[], env: Record<string, string> = {}) {
  const child = spawn(program, args, { env });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => child.emit('text', (text += chunk)));
  const exited = once(child, 'close').then(([code]) => code as number | null);
  function stop(signal: NodeJS.Signals) {
    child.kill(signal);
    return exited;
  }
  onTestFinished(async () => void (await stop('SIGKILL')));
  async function printed(pattern: RegExp) {
    while (!pattern.test(text))
      if (!Array.isArray(await Promise.race([once(child, 'text'), exited]))) throw new Error(`It exited:\n${text}`);
    return pattern.exec(text)!;
  }
  return { printed, exited, stop };
}

export const startDsys = (...args: string[]) => start(process.execPath, [...bundles.argv('src/cli.ts'), ...args]);

export function launch(cluster: string, id: string, members: Record<string, string>, ...flags: string[]) {
  const list = Object.entries(members).map(([each, address]) => `${each}=${address}`);
  const args = `kv serve --cluster ${cluster} --id ${id} --members ${list} --listen 127.0.0.1:0`.split(' ');
  const env = flags.includes('--peer-cert') ? {} : { DSYS_KV_SECRET: SECRET, ...ADMIN_TOKEN };
  return start(
    process.execPath,
    [...bundles.argv('src/cli.ts'), ...args, '--dir', join(folder, cluster, id), ...flags],
    env,
  );
}

export async function serve(...args: Parameters<typeof launch>) {
  const member = launch(...args);
  return { ...member, id: args[1], url: (await member.printed(/serves (\S+)\n/))[1]! };
}

/** Writes or overwrites the files `NAME.cert`, `NAME.key` and so on, and returns their flags. */
export const pemFlags = (name: string, pems: object, prefix = '--') =>
  Object.entries(pems).flatMap(([kind, pem]) => [prefix + kind, file(`${name}.${kind}`, pem)]);
