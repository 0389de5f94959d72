/**
 * Measures the processor time of commands and queries through the public API, including the call itself:
 * `--baseline CHECKOUT --only scan --rounds 7`.
 *
 * The baseline is another built checkout. `--immer CHECKOUT` names one without transactions, in whose commands Immer runs as
 * it would for a user who wants them undone. Each variant has its own process, and they take turns.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { alternate, median, packageFolders, ratioSpread, type Side } from '@dsys/bench-kit';
import { WORKLOADS } from './commands-workloads.ts';

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const options = { baseline: text, immer: text, only: text, rounds: text, quick: flag, help: flag };
const { values } = parseArgs({ options });
const rounds = Number(values.rounds ?? (values.quick ? 1 : 7));
if (values.help || !(rounds >= 1)) {
  console.log('Options: --baseline CHECKOUT, --immer CHECKOUT, --only REGEXP, --rounds N, --quick');
  process.exit(values.help ? 0 : 2);
}

const only = new RegExp(values.only ?? (values.quick ? 'counter' : ''));
const [ours, baseline] = packageFolders('raft').map(([, folder]) => folder) as [string, string?];

async function answerOf(child: ChildProcess): Promise<number> {
  const ended = new AbortController();
  const exit = once(child, 'exit', ended).then(() => Promise.reject(new Error('A variant has exited.')));
  const [us] = await Promise.race([once(child, 'message', ended), exit]).finally(() => ended.abort());
  return us;
}

/** Returns the times of each variant, by round. */
async function timesOf(title: string, variants: readonly (readonly string[])[]): Promise<number[][]> {
  const execArgv = [...process.execArgv, '--max-old-space-size=4096'];
  const env = { ...process.env, NODE_ENV: 'production' }; // Immer is faster with it.
  const program = new URL('commands-process.ts', import.meta.url);
  const children = variants.map((variant) => fork(program, [title, ...variant], { execArgv, env }));
  try {
    await Promise.all(children.map(answerOf));
    const sides = children.map(
      (child): Side<{ readonly us: number }> => ({
        pids: [],
        async run() {
          child.send('round');
          return { us: await answerOf(child) };
        },
      }),
    );
    return (await alternate(sides, { rounds })).map((results) => results.map(({ us }) => us));
  } finally {
    for (const child of children) child.kill();
  }
}

function duration(times: readonly number[]): string {
  const us = median(times);
  return us < 1_000 ? `${Number(us.toPrecision(3))} µs` : `${Number((us / 1_000).toPrecision(3))} ms`;
}

console.log('| Workload | Time | Time ÷ baseline | Time ÷ Immer |\n| --- | --: | --: | --: |');
for (const [title, { isDrafted }] of Object.entries(WORKLOADS).filter(([title]) => only.test(title))) {
  const variants = [[ours, 'dsys']];
  if (baseline !== undefined) variants.push([baseline, 'dsys']);
  const hasImmer = values.immer !== undefined && isDrafted;
  if (hasImmer) variants.push([resolve(values.immer!, 'packages/raft'), 'immer']);

  const times = await timesOf(title, variants);
  const own = times[0]!;
  const plain = baseline === undefined ? undefined : times[1];
  const immer = hasImmer ? times.at(-1) : undefined;
  const ratioTo = (other: readonly number[] | undefined): string => (other ? ratioSpread(own, other) : '');
  console.log(`| ${title} | ${duration(own)} | ${ratioTo(plain)} | ${ratioTo(immer)} |`);
}
