/** The logs of all nodes side by side, as plain data: a row a node, a column a slot. */
import type { LogState, MultiPaxosTypes } from '@dsys/paxos';
import { ballotNumber } from '../paxos/labels.ts';
import type { Stage } from '../player/scene.ts';
import { statesBy } from '../player/states.ts';
import { stateIn } from './narration.ts';
import { valueIn } from './system.ts';

/** One slot as one node knows it. A hole has no vote, and lies before a slot that has one. */
export type Cell =
  | { readonly kind: 'unused' | 'hole' }
  | { readonly kind: 'accepted' | 'chosen'; readonly value: string; readonly ballot: string };

export interface SlotTable {
  readonly slots: readonly number[];
  /** `cells` is null for a node that is down. */
  readonly rows: readonly { readonly id: string; readonly cells: readonly Cell[] | null }[];
}

/** The number of slots that fit on a phone. A longer log scrolls. */
const MIN_SLOTS = 3;

export function slotTable(stage: Stage<MultiPaxosTypes>): SlotTable {
  const states = statesBy(stage, stateIn);
  const length = Math.max(MIN_SLOTS, ...[...states.values()].map(({ log }) => log.lastIndex));
  const slots = Array.from({ length }, (_, i) => i + 1);
  const rows = [...stage.world.nodes.keys()].map((id) => {
    const state = states.get(id);
    return { id, cells: state === undefined ? null : slots.map((slot) => cellOf(state, slot)) };
  });
  return { slots, rows };
}

function cellOf({ log, chosenIndex }: LogState, slot: number): Cell {
  const entry = log.at(slot);
  if (entry === null) return { kind: slot < log.lastIndex ? 'hole' : 'unused' };
  return {
    kind: slot <= chosenIndex ? 'chosen' : 'accepted',
    value: valueIn(entry),
    ballot: ballotNumber(entry.ballot),
  };
}
