/** `npm run lab`: grades a solution to the Raft lab. */
import { fork } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { textOfFile } from '../../../demos/kit/file-text.ts';
import {
  type CheckEvent,
  type CheckRequest,
  STAGES,
  type Stage,
  TIMED_OUT,
  TIMEOUT_MS,
  type Verdict,
} from '../model.ts';
import { reportOf, summaryOf } from './report.ts';

const USAGE = 'Usage: npm run lab -- FILE [--stage N] [--json]';

const HELP = `${USAGE}

Grades a solution to the Raft lab, with the same verdicts as the browser, and prints the counterexample of a failure.

  --stage N   Check only stage N: 1 election, 2 replication, 3 persistence, 4 key-value service.
              Without it, all four stages are checked, and only the first failure is printed in full.
  --json      Print one JSON document. Use \`npm run -s lab\` to omit npm's own lines.

Exit code: 0 if all checked stages pass, 1 if one fails, 2 for wrong usage.

FILE runs with your user's rights, without a sandbox. Grade other people's files in a container, or in the browser.`;

interface Options {
  readonly file: string;
  readonly code: string;
  readonly stages: readonly Stage[];
  readonly isJson: boolean;
}

async function main(args: string[]): Promise<number> {
  if (args.includes('--help')) {
    console.log(HELP);
    return 0;
  }

  let options: Options;
  try {
    options = readOptions(args);
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
    return 2;
  }

  const { file, code, stages, isJson } = options;
  const verdicts: (Verdict & { stage: Stage })[] = [];
  for (const stage of stages) {
    const verdict = await checkInChild({ code, stage });
    const hasPassedSoFar = verdicts.every(({ type }) => type === 'passed');
    if (!isJson) console.log(hasPassedSoFar ? reportOf(stage, verdict, code) : summaryOf(stage, verdict));
    verdicts.push({ stage, ...verdict });
  }

  const passed = verdicts.every(({ type }) => type === 'passed');
  if (isJson) console.log(JSON.stringify({ file, passed, stages: verdicts }, null, 2));
  return passed ? 0 : 1;
}

function readOptions(args: string[]): Options {
  const { values, positionals } = parseArgs({
    args,
    options: { stage: { type: 'string' }, json: { type: 'boolean' } },
    allowPositionals: true,
  });
  const [file] = positionals;
  if (file === undefined || positionals.length > 1) throw new RangeError(`Name one file, not ${positionals.length}.`);

  const stages = STAGES.filter((stage) => values.stage === undefined || values.stage === `${stage}`);
  if (stages.length === 0) throw new RangeError(`--stage must be 1, 2, 3 or 4, but is "${values.stage}".`);

  // npm runs scripts in the root of the checkout, and passes the user's folder in INIT_CWD.
  const path = resolve(process.env['INIT_CWD'] ?? '', file);
  return { file, code: textOfFile(path, readBytes(path)), stages, isJson: values.json === true };
}

function readBytes(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new RangeError(`Cannot read ${path} (${(error as NodeJS.ErrnoException).code}).`);
  }
}

function checkInChild(request: CheckRequest): Promise<Verdict> {
  const child = fork(new URL('child.ts', import.meta.url), { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  let timer: NodeJS.Timeout | undefined;

  return new Promise<Verdict>((finish) => {
    child.on('message', (event: CheckEvent) => {
      if (event.type !== 'progress') return finish(event);
      clearTimeout(timer);
      timer = setTimeout(finish, TIMEOUT_MS, TIMED_OUT);
    });
    child.on('close', (status, signal) => {
      const text = `The check ended without a verdict (${signal ?? `exit code ${status}`}). The code may have run out of memory.`;
      finish({ type: 'failure', text, line: null });
    });
    child.send(request);
  }).finally(() => {
    clearTimeout(timer);
    child.kill('SIGKILL');
  });
}

process.exitCode = await main(process.argv.slice(2));
