/**
 * Runs the SQLite example of the checkout that contains this file: the release's for the program that writes the data,
 * and the current one for the tests.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { THREE, until } from './clusters-0.0.0-beta.ts';
import { addressOf } from './clusters-0.1.0.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Release 0.7.0 ran only the first statement. Later orders need the supply that it adds, and that the second removes. */
export const TWO_STATEMENTS = `
Object.assign(operations, {
  restock: (sql) => sql('UPDATE products SET supply = supply + 100; UPDATE products SET supply = sold'),
});`;

/** An operation whose argument needs every tag of format 2. Its row shows the type and value of each part. */
export const TAGGED_VALUES = `
Object.assign(operations, {
  quote: (sql, values) =>
    sql("INSERT INTO orders (id, product, quantity, placedAt, note) VALUES ('quoted', 'tea', 0, '', quote(?) || quote(?) || quote(?))", ...values),
});`;

/** Copies the example into `folder`, as its users do, and appends `addition` to its application. */
export function copyExample(folder: string, addition = '', from = join(ROOT, 'examples/advanced/sqlite')): void {
  cpSync(from, folder, { recursive: true });
  symlinkSync(join(ROOT, 'examples/node_modules'), join(folder, 'node_modules'), 'junction');
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  appendFileSync(join(folder, 'orders.ts'), addition);
}

export interface MemberOptions {
  /** The path of a Node.js that has `node:sqlite`. */
  readonly node: string;
  /** The folder of a copy of the example. */
  readonly example: string;
  readonly id: string;
  readonly dir: string;
}

export type Member = ReturnType<typeof spawnMember>;

/** Starts one of the members n1 to n3. Their HTTP servers use the next three ports of the cluster. */
export function spawnMember({ node, example, id, dir }: MemberOptions) {
  const http = new URL(`http://${addressOf('sqlite', `n${THREE.indexOf(id) + 4}`)}`);
  const MEMBERS = THREE.map((each) => `${each}=${addressOf('sqlite', each)}`).join();
  const env = { ...process.env, NODE_ID: id, MEMBERS, DATA_DIR: dir, HTTP_PORT: http.port };
  const child = spawn(node, ['--conditions=@dsys/source', join(example, 'node.ts')], {
    cwd: ROOT,
    env,
    // The member stops when the IPC channel closes, so it cannot outlive this process.
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const ended = once(child, 'exit');
  let stderr = '';
  child.stderr!.on('data', (chunk) => (stderr += chunk));

  /** Sends a GET, or a PUT of `body`. It retries while the member starts or is unavailable, and throws on a refusal. */
  async function send<Result>(path: string, body?: object): Promise<Result> {
    const put = body && { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    const response = await until(async () => {
      if (child.exitCode !== null || child.signalCode !== null) throw new Error(`${id} has stopped: ${stderr}`);
      const attempt = await fetch(new URL(path, http), put).catch(() => undefined);
      return attempt?.status !== 503 && attempt;
    });
    if (!response.ok) throw new Error(`${id} refused ${path}: ${await response.text()}`);
    return (await response.json()) as Result;
  }

  return {
    send,
    /** Returns all rows of the application's tables. */
    contents: async () => ({ tea: await send<object>('/products/tea'), orders: await send<object[]>('/orders') }),
    async close(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
      child.kill(signal);
      await ended;
    },
  };
}
