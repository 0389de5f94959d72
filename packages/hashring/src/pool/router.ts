/** Chooses the node for a call. A router belongs to one node list, and health never changes its placement. */

import { taggedPart } from '../compat/hash-tag.ts';
import { outOfRange } from '../errors.ts';
import { idOf, type RingNode, weightOf } from '../node.ts';
import type { Placement, Ranked } from '../placement.ts';
import type { Key } from '../ring/dialect.ts';
import { boundedCapacity } from '../strategies/bounded.ts';
import type { Endpoint } from './endpoint.ts';
import { describeError, PoolError } from './errors.ts';
import type { Settings } from './options.ts';
import type { FailoverThrottle } from './overload.ts';

/** Number of rejected nodes after which a lookup checks whether any node qualifies. */
const LONG_WALK = 16;

export function checkRanked({ capabilities }: Placement): void {
  if (!capabilities.owners) {
    throw outOfRange('placement', 'a strategy with owners(), such as Ring, to use failover', capabilities.strategy);
  }
}

const isUsable = <N extends RingNode, C>(endpoint: Endpoint<N, C>, tried: readonly Endpoint<N, C>[]): boolean =>
  endpoint.acceptsCalls && (tried.length === 0 || !tried.includes(endpoint));

export class Router<N extends RingNode, C> {
  readonly placement: Placement<N>;
  private readonly endpoints: ReadonlyMap<string, Endpoint<N, C>>;
  /** The endpoints and their weights as arrays, because bounded loads visit all of them for a call. */
  private readonly list: readonly Endpoint<N, C>[];
  private readonly weights: readonly number[];
  private readonly settings: Settings<N, C>;
  private readonly throttle: FailoverThrottle;

  constructor(
    placement: Placement<N>,
    endpoints: ReadonlyMap<string, Endpoint<N, C>>,
    settings: Settings<N, C>,
    throttle: FailoverThrottle,
  ) {
    this.placement = placement;
    this.endpoints = endpoints;
    this.list = [...endpoints.values()];
    this.weights = this.list.map(({ node }) => weightOf(node));
    this.settings = settings;
    this.throttle = throttle;
  }

  owner(key: Key): Endpoint<N, C> {
    return this.endpointOf(this.placement.owner(this.hashedPart(key)));
  }

  /** Returns the endpoint for a key's next attempt, or undefined if none may serve it. */
  choose(key: Key, failover: boolean, tried: readonly Endpoint<N, C>[]): Endpoint<N, C> | undefined {
    const owner = this.owner(key);
    const usableOwner = isUsable(owner, tried) ? owner : undefined;
    if (!failover) return usableOwner;

    checkRanked(this.placement);
    const { bounded } = this.settings;

    // An idle node always has spare capacity.
    if (usableOwner && (!bounded || owner.inFlight === 0)) return owner;

    const isBelowBound = bounded && this.capacityTest(bounded.epsilon, tried);
    if (isBelowBound?.(owner)) return owner;

    if (this.throttle.isActive) {
      const isEligible = isBelowBound ?? ((each: Endpoint<N, C>) => isUsable(each, tried));
      const chosen = this.firstOf(key, (each) => each.load.hasRoom && isEligible(each)) ?? usableOwner;
      if (chosen === undefined) this.throttle.recordRefusal();
      return chosen;
    }

    // The nodes with spare capacity may all be unreachable, because some dialects give light nodes no points.
    return (isBelowBound && this.firstOf(key, isBelowBound)) ?? this.firstOf(key, (each) => isUsable(each, tried));
  }

  /** Explains why `choose` found no endpoint for a first attempt. */
  refusal(key: Key, failover: boolean): PoolError {
    const { name, lastError } = this.owner(key);
    const cause = describeError(lastError);
    if (this.list.every(({ state }) => state === 'ejected')) {
      return new PoolError('no-node-up', `every node is ejected (${cause})`, lastError);
    }
    const reason = failover ? 'throttled because the other nodes are overloaded' : 'off';
    return new PoolError('node-down', `${name} is ejected (${cause}), and failover is ${reason}`, lastError);
  }

  /** Returns whether enough nodes would remain without `candidate`, and failover could move its keys to one of them. */
  canSpare(candidate: Endpoint<N, C>): boolean {
    if (this.areMostEjected(candidate)) return false;
    if (!this.settings.failover || !this.throttle.isActive) return true;
    return this.list.some((each) => each !== candidate && each.state !== 'ejected' && !each.load.hasRecentTimeout);
  }

  /**
   * Returns whether more than half of the nodes would be ejected with `candidate`. Ejected nodes that have never
   * worked are left out, because the others carried the load without them.
   */
  private areMostEjected(candidate: Endpoint<N, C>): boolean {
    let ejected = 0;
    let serving = 0;
    for (const each of this.list) {
      if (each.state !== 'ejected' && each !== candidate) {
        serving++;
      } else if (each.hasWorked) {
        ejected++;
      }
    }
    return ejected > serving;
  }

  /** Returns a test of whether an endpoint is usable, and below its bound on calls in flight. */
  private capacityTest(epsilon: number, tried: readonly Endpoint<N, C>[]): (endpoint: Endpoint<N, C>) => boolean {
    const { list, weights } = this;
    let load = 0;
    let weight = 0;
    for (let i = 0; i < list.length; i++) {
      if (!isUsable(list[i]!, tried)) continue;
      load += list[i]!.inFlight;
      weight += weights[i]!;
    }
    return (each) =>
      isUsable(each, tried) && each.inFlight < boundedCapacity(epsilon, load, weightOf(each.node), weight);
  }

  private firstOf(key: Key, accepts: (endpoint: Endpoint<N, C>) => boolean): Endpoint<N, C> | undefined {
    // If no node qualifies, the walk would take about N ln N steps to meet them all. A long one therefore checks the list.
    let rejected = 0;
    let isHopeless = false;
    const skip = (node: N): boolean => {
      if (accepts(this.endpointOf(node))) return false;
      isHopeless = ++rejected === LONG_WALK && !this.list.some(accepts);
      return !isHopeless;
    };

    const [node] = (this.placement as Ranked<N>).owners(this.hashedPart(key), { n: 1, skip });
    return node === undefined || isHopeless ? undefined : this.endpointOf(node);
  }

  private endpointOf(node: N): Endpoint<N, C> {
    return this.endpoints.get(idOf(node))!;
  }

  private hashedPart(key: Key): Key {
    const { hashTag } = this.settings;
    return hashTag === undefined ? key : taggedPart(key, hashTag[0]!, hashTag[1]!);
  }
}
