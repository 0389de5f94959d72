/**
 * Shortens the fault-free phase of a recording. A cluster that is stuck repeats the same *exchange*: a timer fires, and
 * its messages and their replies arrive. An exchange is shown once, and its repetitions become one step.
 */
import type { Step } from '../model.ts';

/** Returns the steps with the repeated exchanges from position `start` on folded. `start` is at least 1. */
export function foldRepetitions(steps: readonly Step[], start: number): Step[] {
  const shown = steps.slice(0, start);
  const exchanges = exchangesOf(steps.slice(start));
  /** The contents of the exchanges that were shown since a node's state last changed. */
  let known: string[] = [];
  let repeated: Step[] = [];

  for (const [i, exchange] of exchanges.entries()) {
    const before = JSON.stringify(shown.at(-1)!.nodes);
    const isIdle = exchange.every(({ type, nodes }) => type !== 'request' && JSON.stringify(nodes) === before);
    const contents = exchange.map(contentsOf).join('');

    // The recording may end within its last exchange.
    const isLast = i === exchanges.length - 1;
    if (isIdle && known.some((each) => (isLast ? each.startsWith(contents) : each === contents))) {
      repeated.push(...exchange);
      continue;
    }

    shown.push(...folded(repeated, exchanges.slice(i).flat()), ...exchange);
    repeated = [];
    known = isIdle ? [...known, contents] : [];
  }
  return [...shown, ...folded(repeated, [])];
}

function exchangesOf(steps: readonly Step[]): Step[][] {
  const exchanges: Step[][] = [];
  for (const step of steps) {
    if (step.type !== 'receive' || exchanges.length === 0) exchanges.push([]);
    exchanges.at(-1)!.push(step);
  }
  return exchanges;
}

/** Leaves out what differs between repetitions: the keys of messages, and the text, which may have the time. */
function contentsOf({ type, node, received, sent, saved, output }: Step): string {
  const messages = [received, ...sent].map((message) => message && [message.from, message.to, message.body]);
  return JSON.stringify([type, node, messages, saved, output]);
}

function folded(steps: readonly Step[], later: readonly Step[]): readonly Step[] {
  if (steps.length < 2) return steps;

  // A message that arrives after these steps still needs a step that has sent it.
  const arriving = new Set(later.map(({ received }) => received?.key));
  const sent = steps.flatMap((step) => step.sent).filter(({ key }) => arriving.has(key));
  const text = `The same timers and messages repeat for ${steps.length} events, and no node’s status changes.`;
  return [{ ...steps[0]!, type: 'folded', text, received: null, sent, saved: null, output: [] }];
}
