/**
 * `npm start`: serves the docs site locally. The guides and demos are available within seconds. The API reference takes
 * minutes to generate after a source change, so it is built in the background.
 *
 *     npm start
 *     npm start -- --port 8080
 *     npm start -- --dev            pages are rebuilt while you write
 */
import { once } from 'node:events';
import { getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { placeholderPage } from '../apps/docs/build/placeholder.ts';
import { type Served, serve, serveNear } from '../apps/docs/build/serve.ts';
import { spawn, spawnSync } from './spawn.mjs';

const root = join(import.meta.dirname, '..');
const SITE = join(root, 'apps/docs/.vitepress/dist');
const FIRST_PAGES = join(root, 'apps/docs/.vitepress/first');
const DEFAULT_PORT = 4173;
/** A higher value would starve the full build on a busy machine. */
const BACKGROUND_NICENESS = 2;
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

  if (options.dev) {
    return run('pnpm', ['--filter=@dsys/docs', 'dev', ...(options.port ? ['--port', String(options.port)] : [])]);
  }

  const fullBuild = (await isCached()) ? null : startFullBuild();
  try {
    return await serveSite(options, fullBuild);
  } finally {
    fullBuild?.stop();
  }
}

/** Serves the cached site, or else the guides and demos until the full build is ready. Returns the exit code. */
async function serveSite(options: Options, fullBuild: FullBuild | null): Promise<number> {
  if (fullBuild) process.stdout.write('• Building the guides and the demos, which takes about 20 seconds …\n');
  const status = fullBuild
    ? run('pnpm', ['--silent', '--filter=@dsys/docs', 'site', '--first'])
    : run('turbo', [...WHOLE, '--output-logs=errors-only']);
  if (status !== 0) {
    process.stderr.write('✗ The site was not built: fix the errors above, then run `npm start` again.\n');
    return status;
  }

  const site = {
    folder: fullBuild ? FIRST_PAGES : SITE,
    placeholder: (path: string) => fullBuild?.placeholder(path) ?? null,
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
  void fullBuild?.serveWhenReady(served);
  await interrupted();
  fullBuild?.stop();
  await served.close();
  process.stdout.write('\n• Stopped.\n');
  return 0;
}

/** Returns whether turbo's cache has a full site build for the current sources. If turbo fails, the site is rebuilt. */
async function isCached(): Promise<boolean> {
  const dryRun = spawn('turbo', [...WHOLE, '--dry=json'], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'ignore'],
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

interface FullBuild {
  /** Returns the page to show for a path that is not built yet. */
  placeholder(path: string): string | null;
  serveWhenReady(served: Served): Promise<void>;
  stop(): void;
}

/**
 * Builds the full site in the background, and reports progress. It generates the reference while the first pages are
 * built, at a lower priority so that it does not delay them.
 */
function startFullBuild(): FullBuild {
  const work = spawn('turbo', [...WHOLE, '--output-logs=new-only', '--log-order=stream', '--log-prefix=none'], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (work.pid !== undefined) setPriority(work.pid, Math.max(getPriority(), BACKGROUND_NICENESS));

  const ended = once(work, 'close');
  const printed: string[] = [];
  let progress = 'beginning';
  let state: 'building' | 'ready' | 'failed' | 'stopped' = 'building';
  createInterface({ input: work.stdout }).on('line', (line) => {
    printed.push(line);
    if (!/^(• | {2}reading )/.test(line)) return;
    progress = line.replace(/^[• ]+/, '');
    process.stdout.write(`  ${progress}\n`);
  });

  return {
    placeholder: (path) => (state === 'ready' ? null : placeholderPage(path, progress, state === 'failed')),
    async serveWhenReady(served) {
      process.stdout.write('• The API reference and the examples are being built, which takes a minute or two …\n');
      const [status, signal] = await ended;
      // An interrupted turbo can exit with status 0, although it has built nothing.
      if (state === 'stopped') return;

      if (status === 0) {
        state = 'ready';
        served.change(SITE);
        process.stdout.write('• The API reference is ready.\n');
      } else if (signal === null) {
        state = 'failed';
        process.stderr.write(`${printed.join('\n')}\n`);
        process.stdout.write('✗ The API reference could not be built: see above.\n');
      }
    },
    stop() {
      if (state === 'stopped') return;
      state = 'stopped';
      work.kill();
    },
  };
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
    if (port !== undefined && !(Number.isInteger(port) && port >= 1 && port <= 65_535)) {
      return `--port must be 1..65535, got ${values.port}`;
    }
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
  return spawnSync(program, args, { cwd: root, stdio: 'inherit' }).status ?? 1;
}
