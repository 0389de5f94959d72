/** Compares the final values of a key with its writes. No disk is lost, so even a write with W = 1 must survive. */
import type { Rule, Write } from './types.ts';

/** Returns what is wrong with the values, or null. */
export function problemWith(rule: Rule, values: readonly string[], writes: readonly Write[]): string | null {
  const acknowledged = writes.filter(({ outcome }) => outcome === 'ok');
  const possible = writes.filter(({ outcome }) => outcome !== 'fail');
  if (rule === 'counter') {
    const count = Number(values[0] ?? 0);
    if (count >= acknowledged.length && count <= possible.length) return null;
    return `the count is ${count}, and must be ${acknowledged.length}..${possible.length}`;
  }

  const unwritten = values.find((value) => !possible.some((write) => write.value === value));
  if (unwritten !== undefined) return `${unwritten.trim()} was refused or never written`;

  const back = values.find((value) => acknowledged.some((write) => write.hasObserved && write.removes.includes(value)));
  // A delete with an older timestamp may lose under last-write-wins.
  if (back !== undefined && rule !== 'last-write-wins') return `${back.trim()} was removed, and is back`;

  const mayBeGone = (value: string): boolean => {
    const isRegister = rule === 'last-write-wins' || rule === 'linearizable';
    if (isRegister) return values.length > 0 || possible.some((write) => write.value === null);
    return possible.some(({ removes }) => removes.includes(value));
  };
  const lost = acknowledged.find(({ value }) => value !== null && !values.includes(value) && !mayBeGone(value));
  return lost === undefined ? null : `${lost.value!.trim()} was acknowledged, and is lost`;
}
