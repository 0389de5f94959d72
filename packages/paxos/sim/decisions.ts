/** The agreement and validity properties of Paxos (Paxos Made Simple §2.1), checked on the nodes' outputs. */
import type { Monitor } from '@dsys/sim';
import type { PaxosTypes } from '../src/index.ts';

/** A value as text. */
export const textOf = (value: Uint8Array): string => new TextDecoder().decode(value);

/** Returns the values that a node reported as chosen in this step. */
function chosenIn(event: Parameters<Monitor<PaxosTypes>['observe']>[1]): string[] {
  if (event.type !== 'stepped') return [];
  return event.outputs.flatMap((output) =>
    output.type === 'event' && output.event.type === 'chosen' ? [textOf(output.event.value)] : [],
  );
}

export const oneValue: Monitor<PaxosTypes, string | null> = {
  name: 'one value is chosen',
  init: null,
  sometimes: ['a value is chosen'],
  observe(chosen, event, report) {
    let first = chosen;
    for (const value of chosenIn(event)) {
      if (first !== null && first !== value) report.broken(`${first} was chosen, and then ${value}.`);
      report.sometimes('a value is chosen');
      first ??= value;
    }
    return first;
  },
};

export const wasProposed: Monitor<PaxosTypes, readonly string[]> = {
  name: 'a chosen value was proposed',
  init: [],
  observe(proposed, event, report) {
    if (event.type === 'asked') return [...proposed, event.event.value as string].sort();
    for (const value of chosenIn(event))
      if (!proposed.includes(value)) report.broken(`${value} was chosen but never proposed.`);
    return proposed;
  },
};
