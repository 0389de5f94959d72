/**
 * Runs turbo and lists the running tasks every 15 seconds, because turbo prints a task's output only when the task
 * ends.
 *
 *     • 90 s: packages/raft test, apps/docs site (31 done)
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { spawn } from './spawn.mjs';

/** Matches the `package:task: ` prefix of a task's output lines, with or without color codes. */
const PREFIX = /^(?:\x1b\[[\d;]*m)*(@?[\w./-]+):(test:\w+|\w+): /gm;

/** Resolves with turbo's exit code. If the array `withheld` is given, the tasks' output goes there. */
export function runTurbo(args, { root, env, folders, say, withheld, everyMs = 15_000 }) {
  const startedAt = Date.now();
  const ended = new Set();
  return new Promise((resolve) => {
    const turbo = spawn('turbo', args, { cwd: root, env, stdio: ['inherit', 'pipe', 'inherit'] });
    const timer = setInterval(() => {
      const runningTasks = inProgress(folders, startedAt, ended).map(
        ({ folder, task }) => `${relative(root, folder)} ${task}`,
      );
      const seconds = Math.round((Date.now() - startedAt) / 1000);
      if (runningTasks.length > 0) say(`${seconds} s: ${runningTasks.join(', ')} (${ended.size} done)`);
    }, everyMs);

    turbo.stdout.setEncoding('utf8').on('data', (text) => {
      if (withheld) {
        withheld.push(text);
      } else {
        process.stdout.write(text);
      }
      for (const [, name, task] of text.matchAll(PREFIX)) ended.add(`${name} ${task}`);
    });

    turbo.on('error', (error) => {
      clearInterval(timer);
      say(`turbo could not be started: ${error.message}`);
      resolve(1);
    });
    turbo.on('close', (status, signal) => {
      clearInterval(timer);
      if (signal) say(`turbo was ended by ${signal}.`);
      resolve(status ?? 1);
    });
  });
}

/** Returns the running tasks. They are detected by their log files, which turbo creates when a task starts. */
function inProgress(folders, startedAt, ended) {
  return folders.flatMap((folder) => {
    const logs = join(folder, '.turbo');
    if (!existsSync(logs)) return [];
    const { name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    return readdirSync(logs)
      .filter((file) => file.endsWith('.log') && statSync(join(logs, file)).mtimeMs >= startedAt)
      .map((file) => ({ folder, task: file.slice('turbo-'.length, -'.log'.length).replace('$colon$', ':') }))
      .filter(({ task }) => !ended.has(`${name} ${task}`));
  });
}
