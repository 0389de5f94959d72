/** Helpers for CASPaxos reconfiguration tests: three initial nodes and three joining nodes. */
import { expect } from 'vitest';
import { Hand } from './harness.js';

export const OLD = ['n1', 'n2', 'n3'];
export const NEW = ['n4', 'n5', 'n6'];

/** Sets `a` to 1 through n1 on all three nodes, and starts three joining nodes. */
export function begun(...given: ConstructorParameters<typeof Hand>): Hand {
  const hand = new Hand(...given);
  expect(hand.done('n1', 'set', '1')).toBe('1');
  hand.join(...NEW);
  return hand;
}

/** Runs a membership change to completion. */
export function changed(hand: Hand, id: string, voters: readonly string[]): string | null {
  const ref = hand.change(id, voters);
  hand.settle();
  return hand.answered(id, ref);
}

/** Runs single steps among these nodes until the condition holds. */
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
