/** The operator's commands. Run it without arguments for their list. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Ring, type RingDialect } from '@dsys/hashring';
import { describe, describeKey, type Layout, type Server, serversOf } from './layout.ts';
import { moveTo, type Progress, printWarnings } from './move.ts';
import { RedisStore } from './redis-store.ts';
import { RUN_AS_COPIER } from './rights.ts';
import { Router } from './router.ts';
import { acceptLoss, initRing } from './setup.ts';

// Edit these three if your ring has options or a dialect, or if your servers need `tls` or `db`.
const ringOf = (servers: Server[]) => Ring.of(servers);
const dialects: RingDialect[] = [];
const connect = (address: string) =>
  new RedisStore(address, { username: process.env.REDIS_USERNAME, password: process.env.REDIS_PASSWORD });

/** The fields of a server in the file. Add any other that your `ringOf` reads. */
const SERVER_FIELDS = ['id', 'address', 'weight', 'zone'];
const CANCEL_SECONDS = 10;

const USAGE = `Usage: node admin.ts COMMAND [OPTIONS]

  init             Record the listed servers as the ring that the keys follow today.
  move             Move the keys to the listed servers, or resume that move.
  status           Print the ring, and whether a move is unfinished.
  misplaced        Print each key that is on a server to which it does not belong.
  accept-loss ID   Put a server that lost its data back into service.

  --servers FILE          A JSON list of { "id", "address", "weight" }. The default is servers.json.
  --seed HOST:PORT        A server of the current ring, if the file lists none.
  --ignore-client NAME    The name or IP address of a connection that uses no keys. It can be repeated.
  --skip-save ID          A server that cannot or must not save. A crash there can lose moved keys. It can be repeated.`;

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      servers: { type: 'string', default: 'servers.json' },
      seed: { type: 'string', multiple: true, default: [] },
      'ignore-client': { type: 'string', multiple: true, default: [] },
      'skip-save': { type: 'string', multiple: true, default: [] },
    },
  });
  const [command = '', serverId] = positionals;
  const isKnown = ['init', 'move', 'status', 'misplaced', 'accept-loss'].includes(command);
  if (!isKnown || positionals.length !== (command === 'accept-loss' ? 2 : 1)) throw new Error(USAGE);

  const ring = readRing(values.servers);
  const seeds = [...values.seed, ...ring.nodes.map(({ address }) => address)];
  const options = {
    seeds,
    connect,
    dialects,
    ignoreClients: values['ignore-client'],
    skipSave: values['skip-save'],
    onProgress: progressPrinter(),
    onWarnings: offerToCancel,
  };

  if (command === 'init') await initRing(ring, options);
  if (command === 'move') await moveTo(ring, options);
  if (command === 'accept-loss') await acceptLoss(serverId!, options);

  // Before `init`, no server has a layout, so `misplaced` judges by the file.
  const router = await Router.open(options).catch((error) => {
    if (command === 'misplaced' && error.code === 'layout-lost') return undefined;
    throw error;
  });
  await router?.refresh();
  router?.close();
  if (command === 'misplaced') await printMisplaced(router?.layout ?? { ring }, ring);
  else printStatus(router!.layout);
}

function readRing(file: string): Ring<Server> {
  const text = readFileSync(file, 'utf8').trim(); // This also removes a byte order mark.
  let servers: Server[];
  try {
    servers = JSON.parse(text);
  } catch (cause) {
    throw new SyntaxError(`${file} is not JSON in UTF-8: ${(cause as Error).message}`, { cause });
  }

  const isServer = (server: Server) => typeof server?.id === 'string' && typeof server.address === 'string';
  if (!Array.isArray(servers) || servers.length === 0 || !servers.every(isServer)) {
    throw new TypeError(`${file} must list servers, such as [{ "id": "a", "address": "10.0.0.1:6379" }]`);
  }

  for (const server of servers) {
    const unknown = Object.keys(server).find((field) => !SERVER_FIELDS.includes(field));
    if (unknown !== undefined) {
      throw new TypeError(
        `${file}: server ${server.id} has the unknown field ${JSON.stringify(unknown)}; the fields are ${SERVER_FIELDS.join(', ')}`,
      );
    }
  }
  return ringOf(servers);
}

/** Neither a move nor a snapshot can be taken back, so the operator needs time to read the warnings. */
async function offerToCancel(warnings: readonly string[]): Promise<void> {
  printWarnings(warnings);
  console.warn(
    `This command has moved and saved nothing yet. It continues in ${CANCEL_SECONDS} s, unless you press Ctrl+C.`,
  );
  await sleep(CANCEL_SECONDS * 1_000);
}

/** Prints at each new phase or server, and otherwise once per second. */
function progressPrinter(): (progress: Progress) => void {
  let last = { step: '', atMs: 0 };
  return ({ phase, server, keys }) => {
    const step = `${phase} ${server.id}`;
    if (step === last.step && performance.now() - last.atMs < 1_000) return;
    console.log(step === last.step ? `${step}: ${keys} keys so far` : step);
    last = { step, atMs: performance.now() };
  };
}

function printStatus({ epoch, ring, previous }: Layout): void {
  console.log(`epoch ${epoch}: ${previous ? 'a move is unfinished, and its target is' : 'the ring is'}`);
  console.log(JSON.stringify(ring.nodes, ['id', 'address', 'weight']));
}

async function printMisplaced(layout: Pick<Layout, 'ring' | 'previous'>, listed: Ring<Server>): Promise<void> {
  const known = serversOf(layout);
  const joining = listed.nodes.filter(({ id }) => !known.some((server) => server.id === id));
  for (const server of [...known, ...joining]) {
    const store = connect(server.address);
    try {
      for await (const keys of store.scan()) {
        for (const key of keys) {
          const owner = layout.ring.owner(key);
          if (owner.id === server.id || layout.previous?.owner(key).id === server.id) continue;
          console.log(`${describeKey(key)} is on ${describe(server)}, but belongs on ${describe(owner)}`);
        }
      }
    } finally {
      store.close();
    }
  }
}

main().catch((error: Error) => {
  console.error('code' in error ? `${error.code}: ${error.message}` : error.message);
  if (error.message.includes('NOPERM')) console.error(RUN_AS_COPIER);
  process.exitCode = 1;
});
