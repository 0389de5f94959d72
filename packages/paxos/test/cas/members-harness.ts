/** Registers by hand whose members change: three nodes that begin, and three that join. */
import { expect } from 'vitest';
import { Hand } from './harness.js';

export const OLD = ['n1', 'n2', 'n3'];
export const NEW = ['n4', 'n5', 'n6'];

/** The register `a` has the value 1 on all three nodes, by n1, and three others have joined. */
export function begun(...given: ConstructorParameters<typeof Hand>): Hand {
  const hand = new Hand(...given);
  expect(hand.done('n1', 'set', '1')).toBe('1');
  hand.join(...NEW);
  return hand;
}

/** Changes the members, and lets everything happen. */
export function changed(hand: Hand, id: string, voters: readonly string[]): string | null {
  const ref = hand.change(id, voters);
  hand.settle();
  return hand.answered(id, ref);
}

/** Lets things happen one by one, among these nodes, until this is so. */
export function until(
  hand: Hand,
  isSo: () => boolean,
  among: readonly string[] = [...OLD, ...NEW],
  withDisks: readonly string[] = among,
): void {
  for (let i = 0; !isSo(); i++) {
    expect(i).toBeLessThan(300);
    for (const id of withDisks) hand.flush(id);
    hand.mail = hand.mail.filter(({ to }) => among.includes(to));
    if (hand.mail.length > 0) hand.deliverOne(hand.mail[0]!);
    else hand.wake(among[i % among.length]!);
  }
}

export const eraOf = (hand: Hand, id: string) => hand.state(id).members.era;
