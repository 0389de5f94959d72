/** Chooses the node for a call. A router belongs to one node list, and health never changes its placement. */

import { taggedPart } from '../compat/hash-tag.js';
import { outOfRange } from '../errors.js';
import { idOf, type RingNode, weightOf } from '../node.js';
import type { Placement, Ranked } from '../placement.js';
import type { Key } from '../ring/dialect.js';
import { boundedCapacity } from '../strategies/bounded.js';
import type { Endpoint } from './endpoint.js';
import { PoolError } from './errors.js';
import type { Settings } from './options.js';

export function checkRanked({ capabilities }: Placement): void {
  if (!capabilities.owners)
    throw outOfRange('placement', 'a strategy with owners(), such as Ring, to use failover', capabilities.strategy);
}

export class Router<N extends RingNode, C> {
  readonly placement: Placement<N>;
  private readonly endpoints: ReadonlyMap<string, Endpoint<N, C>>;
  private readonly settings: Settings<N, C>;

  constructor(placement: Placement<N>, endpoints: ReadonlyMap<string, Endpoint<N, C>>, settings: Settings<N, C>) {
    this.placement = placement;
    this.endpoints = endpoints;
    this.settings = settings;
  }

  owner(key: Key): Endpoint<N, C> {
    return this.endpointOf(this.placement.owner(this.hashedPart(key)));
  }

  /** Returns the endpoint for a key's next attempt, or undefined if none may serve it. */
  choose(key: Key, failover: boolean, tried: readonly Endpoint<N, C>[]): Endpoint<N, C> | undefined {
    const owner = this.owner(key);
    const usableOwner = owner.acceptsCalls && !tried.includes(owner) ? owner : undefined;
    if (!failover) return usableOwner;
    checkRanked(this.placement);
    if ((usableOwner && !this.settings.bounded) || this.isFailoverSuspended()) return usableOwner;

    const usable = [...this.endpoints.values()].filter((each) => each.acceptsCalls && !tried.includes(each));
    // The nodes with spare capacity may all be unreachable, because some dialects give light nodes no points.
    return this.firstOf(key, this.withSpareCapacity(usable)) ?? this.firstOf(key, usable);
  }

  /** Explains why `choose` found no endpoint for a first attempt. */
  refusal(key: Key, failover: boolean): PoolError {
    const { node, lastError } = this.owner(key);
    if (this.countEjected() === this.endpoints.size)
      return new PoolError('no-node-up', `every node is ejected (${lastError})`, lastError);
    const reason = failover ? 'suspended while most nodes are ejected' : 'off';
    const message = `node ${JSON.stringify(idOf(node))} is ejected (${lastError}), and failover is ${reason}`;
    return new PoolError('node-down', message, lastError);
  }

  private withSpareCapacity(usable: Endpoint<N, C>[]): Endpoint<N, C>[] {
    const { bounded } = this.settings;
    if (!bounded) return usable;
    const load = usable.reduce((sum, { inFlight }) => sum + inFlight, 0);
    const weight = usable.reduce((sum, { node }) => sum + weightOf(node), 0);
    return usable.filter(
      ({ node, inFlight }) => inFlight < boundedCapacity(bounded.epsilon, load, weightOf(node), weight),
    );
  }

  private firstOf(key: Key, candidates: readonly Endpoint<N, C>[]): Endpoint<N, C> | undefined {
    const skip = (node: N): boolean => !candidates.includes(this.endpointOf(node));
    const [node] = (this.placement as Ranked<N>).owners(this.hashedPart(key), { n: 1, skip });
    return node === undefined ? undefined : this.endpointOf(node);
  }

  private isFailoverSuspended(): boolean {
    return 2 * this.countEjected() > this.endpoints.size;
  }

  private countEjected(): number {
    let count = 0;
    for (const { state } of this.endpoints.values()) if (state === 'ejected') count++;
    return count;
  }

  private endpointOf(node: N): Endpoint<N, C> {
    return this.endpoints.get(idOf(node))!;
  }

  private hashedPart(key: Key): Key {
    const { hashTag } = this.settings;
    return hashTag === undefined ? key : taggedPart(key, hashTag[0]!, hashTag[1]!);
  }
}
