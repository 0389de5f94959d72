/** The safety properties, as monitors of the simulator. */
import type { Monitor, Report } from '@dsys/sim';
import type { Stage } from '../model.ts';
import { linearizability } from './linearizability.ts';
import type { Property } from './properties.ts';
import { type LabTypes, NO_OP, type NodeEvent } from './protocol.ts';

/** Returns a monitor that folds the events of one type. */
function monitorOf<Type extends NodeEvent['type'], State>(
  name: Property,
  type: Type,
  init: State,
  fold: (state: State, event: NodeEvent & { type: Type }, node: string, report: Report) => State,
): Monitor<LabTypes, State> {
  return {
    name,
    init,
    only: ['event'],
    observe(before, step, report) {
      if (step.type !== 'stepped') return before;
      let state = before;
      for (const output of step.outputs) {
        if (output.type !== 'event' || output.event.type !== type) continue;
        state = fold(state, output.event as NodeEvent & { type: Type }, step.node, report);
      }
      return state;
    },
  };
}

const electionSafety = monitorOf(
  'Election Safety',
  'status',
  {} as Readonly<Record<number, string>>,
  (leaders, { term, role }, node, report) => {
    if (role !== 'leader') return leaders;
    const first = leaders[term] ?? node;
    if (first !== node) report.broken(`${first} and ${node} have both become the leader of term ${term}.`);
    return { ...leaders, [term]: node };
  },
);

const describe = (name: string): string => (name === NO_OP ? 'a no-op' : `command ${name}`);

const stateMachineSafety = monitorOf(
  'State Machine Safety',
  'apply',
  [] as readonly { name: string; node: string }[],
  (log, { index, name }, node, report) => {
    const first = log[index - 1];
    if (first === undefined) return [...log, { name, node }];
    if (first.name !== name) {
      const who = first.node === node ? 'after a restart it' : node;
      report.broken(
        `At index ${index}, ${first.node} applied ${describe(first.name)}, but ${who} applied ${describe(name)}.`,
      );
    }
    return log;
  },
);

/** A node detects these by itself. Each has its own monitor, so that shrinking cannot turn one into another. */
const LOCAL_PROPERTIES: readonly Property[] = [
  'Interface',
  'No Exception',
  'Termination',
  'Terms Only Grow',
  'Apply Order',
  'Message Budget',
];

const local = LOCAL_PROPERTIES.map((name) =>
  monitorOf(name, 'violation', null, (state, { property, text }, _node, report) => {
    if (property === name) report.broken(text);
    return state;
  }),
);

export function monitorsOf(stage: Stage): Monitor<LabTypes>[] {
  return [...local, electionSafety, stateMachineSafety, ...(stage === 4 ? [linearizability] : [])];
}
