/** The safety properties, as monitors of the simulator. */
import type { Monitor, Report } from '@dsys/sim';
import type { Stage } from '../model.ts';
import { linearizability } from './linearizability.ts';
import type { Property } from './properties.ts';
import { type LabTypes, NO_OP, type NodeEvent, type Status } from './protocol.ts';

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

/**
 * The checker cannot read a message's term, but it is at most the sender's present term, because nodes do not crash in
 * stage 1. In later stages, obeying a deposed leader overwrites entries, which State Machine Safety detects.
 */
const oldTermsAreRefused: Monitor<LabTypes, Readonly<Record<string, Status>>> = {
  name: 'Old Terms Are Refused' satisfies Property,
  init: {},
  only: ['event'],
  observe(statuses, step, report) {
    if (step.type !== 'stepped') return statuses;
    const is = step.outputs
      .flatMap((output) => (output.type === 'event' && output.event.type === 'status' ? [output.event] : []))
      .at(-1);
    if (is === undefined) return statuses;

    if (step.input?.type === 'receive') {
      const { from } = step.input;
      const [was, sender] = [statuses[step.node]!, statuses[from]!];
      const hasSteppedDown = is.role === 'follower' && is.term === was.term;
      if (hasSteppedDown && sender.role === 'leader' && sender.term < is.term) {
        report.broken(
          `${step.node} was a ${was.role} in term ${is.term}, but became a follower on a message from ${from}, ` +
            `which leads only term ${sender.term}.`,
        );
      }
    }
    return { ...statuses, [step.node]: is };
  },
};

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
  const common = [...local, electionSafety, stateMachineSafety];
  if (stage === 1) return [...common, oldTermsAreRefused];
  return stage === 4 ? [...common, linearizability] : common;
}
