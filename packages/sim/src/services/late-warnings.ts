/** Warnings that arise while a node is running. They wait, because `console.warn` may read the clock, which a node must not. */
import { warn } from '../warn.ts';

const known = new Set<string>();
const unprinted: string[] = [];

/** Queues a warning for {@link printLateWarnings}, unless this process has already given it. */
export function warnLater(warning: string): void {
  if (known.has(warning)) return;
  known.add(warning);
  unprinted.push(warning);
}

/** Prints the queued warnings. Call it only while no node is running. */
export function printLateWarnings(): void {
  while (unprinted.length > 0) warn(`Warning: ${unprinted.shift()}`);
}
