/** The last event in one sentence or two: how many keys moved, how many had to, and which nodes bore it. */
import { counted, fixed, number, plural } from '../kit/format.ts';
import { due, type Measure, type Movement, maxOverExpected, type Unit } from './report.ts';
import type { Action, State } from './state.ts';
import { strategyOf } from './strategies.ts';

export function intro(measure: Measure, state: State): string {
  const { unit } = state;
  const load = Math.max(...measure.loads(state, unit).map(({ count }) => count));
  return `${counted(state.nodes.length, 'node holds', 'nodes share')} ${count(measure.total(unit), unit)}; the fullest holds ${number(load)}. Add or remove a node, and see which keys move.`;
}

export function narrate(measure: Measure, before: State, action: Action, after: State): string {
  const { unit } = after;
  const movement = measure.movement(before, after, unit);
  const moved = `${count(movement.moved, unit)} of ${number(movement.total)} moved (${percent(movement.share)})`;
  switch (action.type) {
    case 'add':
      return `${action.id} joined${action.weight === 1 ? '' : ` with weight ${action.weight}`}: ${moved}; its fair share is ${dueOf(before, after)}. ${others(movement, unit)}`;
    case 'remove':
      return `${action.id} left: ${moved}; its fair share was ${dueOf(before, after)}. ${movement.needless > 0 ? others(movement, unit) : successors(movement, action.id)}`;
    case 'reweight':
      return `${action.id} has weight ${action.weight} now: ${moved}; ${percent(movement.required)} had to. ${others(movement, unit)}`;
    case 'strategy':
      return `${strategyOf(action.strategy).title} places the keys now: ${moved}, though no node came or went. Changing the strategy is itself a migration.`;
    case 'points': {
      const [was, is] = [before, after].map((state) => maxOverExpected(measure.loads(state, unit)));
      return `${counted(action.pointsPerNode, 'virtual node')} per node: ${moved}; the fullest node holds ${is!.toFixed(2)} times its share, ${was!.toFixed(2)} before.`;
    }
  }
}

function dueOf(before: State, after: State): string {
  const share = due(before, after);
  const n = Math.max(before.nodes.length, after.nodes.length);
  const equal = [...before.nodes, ...after.nodes].every((node) => node.weight === 1);
  return equal ? `1/${n}, ${percent(share)}` : percent(share);
}

function others(movement: Movement, unit: Unit): string {
  if (movement.needless === 0) return 'Nothing moved between the others.';
  const verb = plural(movement.needless, 'was', 'were');
  return `${count(movement.needless, unit)} of these ${verb} moved needlessly, between nodes that did not change.`;
}

/** The nodes that received the keys of a removed node. */
function successors(movement: Movement, id: string): string {
  const flows = movement.flows.filter(({ from }) => from === id);
  if (flows.length === 0) return 'It held nothing.';
  if (flows.length === 1) return `All of its load fell on one node: ${flows[0]!.to}.`;
  return `Its load spread over ${flows.length} nodes; ${flows[0]!.to} took the most, ${percent(flows[0]!.count / movement.moved)} of it.`;
}

export const percent = (share: number): string => `${fixed(share * 100, 1)} %`;

/** `1 key`, `2,385 keys`, `4,000 requests`. */
export const count = (value: number, unit: Unit): string => counted(value, unit === 'keys' ? 'key' : 'request');
