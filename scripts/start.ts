/**
 * `npm start`: serves the docs site locally. The guides and demos are available within seconds. The API reference takes
 * minutes to generate after a source change, so it is built in the background.
 *
 *     npm start
 *     npm start -- --port 8080
 *     npm start -- --dev            pages are rebuilt while you write
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { beingMade } from '../apps/docs/build/placeholder.js';
import { type Served, serve, serveNear } from '../apps/docs/build/serve.js';

const root = join(import.meta.dirname, '..');
const SITE = join(root, 'apps/docs/.vitepress/dist');
const FIRST_PAGES = join(root, 'apps/docs/.vitepress/first');
const WINDOWS = process.platform === 'win32';
const DEFAULT_PORT = 4173;
const WHOLE = ['run', 'site', '--filter=@dsys/docs', '--ui=stream'];
const HELP = `npm start [-- OPTION …]     serve the site on this machine, and build what has changed

  --port N   listen on this port, and on no other; default ${DEFAULT_PORT}, or the next one that is free
  --dev      rebuild pages while you write (slower pages, no search)
  --help     this text
`;

process.exitCode = await main(process.argv.slice(2));

async function main(args: string[]): Promise<number> {
  const options = read(args);
  if (typeof options === 'string') {
    process.stderr.write(`${options}\n\n${HELP}`);
    return 2;
  }
  if (options.help) {
    process.stdout.write(HELP);
    return 0;
  }
  if (options.dev)
    return run('pnpm', ['--filter=@dsys/docs', 'dev', ...(options.port ? ['--port', String(options.port)] : [])]);

  const isWhole = await isCached();
  if (!isWhole) process.stdout.write('• Building the guides and the demos, which takes about 20 seconds …\n');
  const status = isWhole
    ? run('turbo', [...WHOLE, '--output-logs=errors-only'])
    : run('pnpm', ['--silent', '--filter=@dsys/docs', 'site', '--first']);
  if (status !== 0) {
    process.stderr.write('✗ The site was not built: fix the errors above, then run `npm start` again.\n');
    return status;
  }
  const reference = { progress: 'beginning', hasFailed: false };
  const site = {
    folder: isWhole ? SITE : FIRST_PAGES,
    standIn: (path: string) => (isWhole ? null : beingMade(path, reference.progress, reference.hasFailed)),
  };
  let served: Served;
  try {
    served = options.port
      ? await serve({ ...site, port: options.port })
      : await serveNear({ ...site, port: DEFAULT_PORT });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    process.stderr.write(`✗ Port ${options.port} is taken. Choose another, or leave out --port to pick a free one.\n`);
    return 1;
  }
  process.stdout.write(
    `\n  The site:      ${served.url}\n  An election:   ${served.url}demos/raft/\n\n  Ctrl-C ends it.\n\n`,
  );
  const work = isWhole ? null : makeReference(served, reference);
  await interrupted();
  work?.kill();
  await served.close();
  process.stdout.write('\n• Stopped.\n');
  return 0;
}

/** Returns whether turbo's cache has a full site build for the current sources. If turbo fails, the site is rebuilt. */
async function isCached(): Promise<boolean> {
  const dryRun = spawn('turbo', [...WHOLE, '--dry=json'], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'ignore'],
    shell: WINDOWS,
  });
  try {
    // The plan lists every input file, so it is streamed: `spawnSync` would cut it off at 1 MiB.
    const [output] = await Promise.all([text(dryRun.stdout), once(dryRun, 'close')]);
    const { tasks } = JSON.parse(output.slice(output.search(/^\{/m))) as Plan;
    return tasks.some(({ taskId, cache }) => taskId === '@dsys/docs#site' && cache.status === 'HIT');
  } catch {
    return false;
  }
}

interface Plan {
  readonly tasks: readonly { readonly taskId: string; readonly cache: { readonly status: string } }[];
}

/** Builds the full site in the background, reports progress, and serves it when it is ready. */
function makeReference(served: Served, reference: { progress: string; hasFailed: boolean }): ChildProcess {
  process.stdout.write('• The API reference is being generated, which takes a minute or two …\n');
  const work = spawn('turbo', [...WHOLE, '--output-logs=new-only', '--log-order=stream', '--log-prefix=none'], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
    shell: WINDOWS,
  });
  const printed: string[] = [];
  createInterface({ input: work.stdout }).on('line', (line) => {
    printed.push(line);
    if (!/^(• | {2}reading )/.test(line)) return;
    reference.progress = line.replace(/^[• ]+/, '');
    process.stdout.write(`  ${reference.progress}\n`);
  });
  work.on('close', (status, signal) => {
    if (status === 0) served.change(SITE);
    else if (signal === null) {
      reference.hasFailed = true;
      process.stderr.write(`${printed.join('\n')}\n`);
    }
    if (signal === null)
      process.stdout.write(
        status === 0 ? '• The API reference is ready.\n' : '✗ The API reference could not be built: see above.\n',
      );
  });
  return work;
}

interface Options {
  readonly port: number | undefined;
  readonly dev: boolean;
  readonly help: boolean;
}

/** Parses the options. Returns an error message if they are invalid. */
function read(args: string[]): Options | string {
  try {
    const { values } = parseArgs({
      args,
      options: { port: { type: 'string' }, dev: { type: 'boolean' }, help: { type: 'boolean' } },
    });
    const port = values.port === undefined ? undefined : Number(values.port);
    if (port !== undefined && !(Number.isInteger(port) && port >= 1 && port <= 65_535))
      return `--port must be 1..65535, got ${values.port}`;
    return { port, dev: values.dev ?? false, help: values.help ?? false };
  } catch (error) {
    return (error as Error).message;
  }
}

function interrupted(): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve());
  });
}

function run(program: string, args: string[]): number {
  return spawnSync(program, args, { cwd: root, stdio: 'inherit', shell: WINDOWS }).status ?? 1;
}
