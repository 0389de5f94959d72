import type { SpawnOptions } from 'node:child_process';

/** Like the functions of Node.js, but they also start `.cmd` files. The list of arguments is required. */
export { spawn, spawnSync } from 'node:child_process';

/** Returns the arguments for the `spawn` of Node.js that start `program` on this platform. */
export function invocation(
  program: string,
  args: readonly string[],
  options: SpawnOptions,
  platform?: NodeJS.Platform,
): [file: string, args: readonly string[], options: SpawnOptions];

/** Returns the pinned pnpm as `pnpm@VERSION`, and the folder of the checkout that it is installed in. */
export function pnpmHome(root: string): { spec: string; folder: string };

/**
 * Returns the paths at which npm may have installed pnpm's native binary, in order of preference. The scripts avoid
 * `.bin/pnpm`, because turbo cannot start it unless pnpm's install script has run, which npm 12 skips by default.
 */
export function pnpmBinaries(root: string, platform?: string, arch?: string): string[];

/**
 * Returns the environment for the checkout's tools. It puts them first on the search path, disables telemetry, and
 * removes npm's own variables, which would change how pnpm resolves its settings.
 */
export function toolEnvironment(root: string): Record<string, string>;
