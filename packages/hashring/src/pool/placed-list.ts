/** Recognizes a node list that repeats the last one, as most polls do, so that the pool can keep its placement. */
import { idOf, type RingNode } from '../node.ts';
import type { Placement } from '../placement.ts';
import { Ring } from '../ring/ring.ts';
import type { Roster } from '../roster.ts';
import { addressFields, isSameAddress, placedNodes, placedWeight } from './node-list.ts';

/** The strategies, other than rings, that sort their nodes by ID. */
const SORTING_STRATEGIES = ['rendezvous', 'maglev', 'envoy-maglev'];

/** A placement, with a copy of all that it can have read from its list. The copy also reveals changes made in place. */
export class PlacedList<N extends RingNode> {
  /** It may hold the node objects of an earlier list, so only their IDs may be used. */
  readonly placement: Placement<N>;
  private readonly isCustom: boolean;
  private readonly ignoresOrder: boolean;
  private readonly entries: ReadonlyMap<string, { readonly index: number; readonly fields: unknown[] }>;

  /** @param isCustom - Whether the user's function built the placement. It may have read any field of a node. */
  constructor(list: Roster<N>, placement: Placement<N>, isCustom: boolean) {
    this.placement = placement;
    this.isCustom = isCustom;
    this.ignoresOrder = sortsById(placement) && placesUnchanged(placement, list);
    this.entries = new Map(list.members.map(({ id }, index) => [id, { index, fields: this.fieldsOf(list, index) }]));
  }

  /** Returns whether the list would get the same placement. */
  isRepeatedBy(list: Roster<N>): boolean {
    if (list.members.length !== this.entries.size) return false;
    return list.members.every(({ id }, index) => {
      const entry = this.entries.get(id);
      return isSameAddress(entry?.fields, this.fieldsOf(list, index)) && (this.ignoresOrder || entry!.index === index);
    });
  }

  private fieldsOf({ members, nodes }: Roster<N>, index: number): unknown[] {
    const { weight, zone } = members[index]!;
    return this.isCustom ? [weight, zone, ...addressFields(nodes[index]!)] : [weight, zone];
  }
}

function sortsById(placement: Placement): boolean {
  if (placement instanceof Ring) return placement.dialect.ties === 'id';
  return SORTING_STRATEGIES.includes(placement.capabilities?.strategy);
}

/** Returns false if the user's function selected, replaced or reweighted nodes, which it may have done by position. */
function placesUnchanged<N extends RingNode>(placement: Placement<N>, list: Roster<N>): boolean {
  const { nodes } = placedNodes(placement);
  if (nodes.length !== list.nodes.length) return false;
  return nodes.every((node, i) => {
    const index = list.indexOf(idOf(node));
    return node === list.nodes[index] && placedWeight(placement, i) === list.members[index]!.weight;
  });
}
