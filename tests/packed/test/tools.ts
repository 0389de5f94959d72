/** Programs that only the long tests need. They are installed on demand, to keep them out of the workspace's install. */
import { mkdirSync } from 'node:fs';
import { type ProgramOptions, program } from '../../../scripts/check/program.ts';

/** Runs a program and returns its stdout. Throws with its output if it fails. */
export async function succeed(command: string, args: readonly string[], options: ProgramOptions): Promise<string> {
  const { status, stdout, output } = await program(command, args, options);
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${output}`);
  return stdout;
}

/** The other JavaScript runtimes, as their makers publish them on npm. */
export const RUNTIMES = { bun: 'bun@1.5.0', deno: 'deno@2.9.10', workerd: 'workerd@1.20270101.1' };

/** Installs one npm package below `folder`. */
export async function installTool(folder: string, spec: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  // Bun's install script moves the binary for this platform into place.
  const scripts = `--ignore-scripts=${spec !== RUNTIMES.bun}`;
  await succeed('npm', ['install', scripts, '--prefer-offline', '--prefix', folder, spec], { cwd: folder });
}
