/** Reads the size of the old generation from the flags of Node.js, because V8 does not report it. */
import { builtinModule, nodeProcess } from '@dsys/codec';

const MEBIBYTE = 2 ** 20;
const SIZE_FLAG = /--max[-_]old[-_]space[-_]size="?(\d+)/g;
const PERCENTAGE_FLAG = /--max[-_]old[-_]space[-_]size[-_]percentage[= ]+"?([^\s"]+)/g;

/**
 * Returns Infinity if no flag sets the size. The percentage takes precedence over the size in MiB, wherever each is given.
 * If one flag is repeated, the last counts, and the command line follows `NODE_OPTIONS`.
 */
export function configuredOldSpaceBytes(): number {
  const { env, execArgv = [] } = nodeProcess()!;
  const flags = [env?.['NODE_OPTIONS'] ?? '', ...execArgv].join(' ');
  const lastValueOf = (flag: RegExp): number => Number([...flags.matchAll(flag)].at(-1)?.[1]);

  const percentage = lastValueOf(PERCENTAGE_FLAG);
  const sizeMiB = percentage > 0 ? Math.floor((memoryMiB() * percentage) / 100) : lastValueOf(SIZE_FLAG);
  return sizeMiB > 0 ? sizeMiB * MEBIBYTE : Number.POSITIVE_INFINITY;
}

/** Returns the memory to which the percentage refers: the container's limit if there is one, or else the machine's. */
function memoryMiB(): number {
  const limitBytes = builtinModule<{ constrainedMemory(): number }>('node:process')!.constrainedMemory();
  const hasLimit = limitBytes > 0 && limitBytes < 2 ** 64;
  return Math.floor((hasLimit ? limitBytes : builtinModule<{ totalmem(): number }>('node:os')!.totalmem()) / MEBIBYTE);
}
