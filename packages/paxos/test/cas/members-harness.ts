/** Helpers for CASPaxos reconfiguration tests: three initial nodes and three joining nodes. */
import { expect } from 'vitest';
import { Harness } from './harness.ts';

export const OLD = ['n1', 'n2', 'n3'];
export const NEW = ['n4', 'n5', 'n6'];

/** Sets `a` to 1 through n1 on all three nodes, and starts three joining nodes. */
export function begun(...given: ConstructorParameters<typeof Harness>): Harness {
  const harness = new Harness(...given);
  expect(harness.done('n1', 'set', '1')).toBe('1');
  harness.join(...NEW);
  return harness;
}

/** Runs a membership change to completion. */
export function changed(harness: Harness, id: string, voters: readonly string[]): string | null {
  const ref = harness.change(id, voters);
  harness.settle();
  return harness.answered(id, ref);
}

/** Runs single steps among these nodes until the condition holds. */
export function until(
  harness: Harness,
  isSo: () => boolean,
  among: readonly string[] = [...OLD, ...NEW],
  withDisks: readonly string[] = among,
): void {
  for (let i = 0; !isSo(); i++) {
    expect(i).toBeLessThan(300);
    for (const id of withDisks) harness.flush(id);
    harness.mail = harness.mail.filter(({ to }) => among.includes(to));
    if (harness.mail.length > 0) harness.deliver(harness.mail[0]!);
    else harness.wake(among[i % among.length]!);
  }
}

export const eraOf = (harness: Harness, id: string) => harness.state(id).members.era;
