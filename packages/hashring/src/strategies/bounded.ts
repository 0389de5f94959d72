import { checkOneArgument, InvariantViolation, Printable, type PrintedForm } from '@dsys/codec';
import { outOfRange, RingError, resolveStructureOptions } from '../errors.ts';
import { idOf, type RingNode } from '../node.ts';
import type { Skip } from '../placement.ts';
import type { Key } from '../ring/dialect.ts';
import type { Ring } from '../ring/ring.ts';
import { listed } from '../roster.ts';

/** Options for {@link bounded}. */
export interface BoundedOptions {
  /** Fraction by which a node's load may exceed its fair share: 0.25 means 25 %. Above 0 and at most 1,000. */
  readonly epsilon: number;
}

/** Options for {@link BoundedLoads.acquire}. */
export interface AcquireOptions<N extends RingNode = RingNode> {
  /**
   * Nodes that count as down for this request. A retry must skip the nodes that it has tried, because a dead node has
   * no load and would be chosen again.
   *
   * @defaultValue No node is skipped.
   */
  readonly skip?: Skip<N> | undefined;
}

/** A request in flight. It counts toward its node's load until it is released. */
export interface Lease<N extends RingNode = RingNode> {
  /** The node that should handle the request. */
  readonly node: N;
  /** Ends the request and reduces the node's load. Further calls have no effect. */
  release(): void;
}

/**
 * A load balancer that assigns a key to its owner or, if the owner is at capacity, to the next node with spare
 * capacity.
 */
export interface BoundedLoads<N extends RingNode = RingNode> {
  /** The current ring. */
  readonly ring: Ring<N>;
  /** Fraction by which a node's load may exceed its fair share. */
  readonly epsilon: number;
  /** The number of open leases on nodes that are up. */
  readonly inFlight: number;
  /**
   * Assigns a request to a node. Release the lease when the request completes.
   *
   * @throws RingError `no-node-up` if every node is down or skipped.
   */
  acquire(key: Key, options?: AcquireOptions<N>): Lease<N>;
  /**
   * Records the result of a health check, like `setUp` or `setDown`. An unknown ID is ignored, because a check can end
   * after its node was removed.
   */
  setHealth(id: string, isUp: boolean): void;
  /**
   * Stops assigning requests to a node until `setUp` is called. Its open leases remain valid.
   *
   * @throws RingError `unknown-node` if no node has this ID.
   */
  setDown(id: string): void;
  /**
   * Resumes assigning requests to a node.
   *
   * @throws RingError `unknown-node` if no node has this ID.
   */
  setUp(id: string): void;
  /**
   * Returns whether a node accepts requests.
   *
   * @throws RingError `unknown-node` if no node has this ID.
   */
  isUp(id: string): boolean;
  /** The number of open leases on this node. */
  loadOf(id: string): number;
  /** Returns the maximum load that the next `acquire` allows on this node, or 0 if the node is down. */
  capacityOf(id: string): number;
  /**
   * Switches to another ring. Remaining nodes keep their load and their up or down state. Leases on removed nodes no
   * longer count toward any load.
   */
  follow(ring: Ring<N>): void;
}

/** The load and state of a node. It lives as long as a lease or the ring refers to it. */
interface Place {
  load: number;
  up: boolean;
  weight: number;
  /** Whether the node has a point on the ring. Some dialects assign no points to nodes with very low weights. */
  reachable: boolean;
}

/**
 * Creates a load balancer that uses consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA
 * 2018).
 *
 * With m requests in flight, including the new one, a node of weight w accepts the request only within this capacity,
 * where W is the total weight of the nodes that are up:
 *
 *     capacity = ⌈(1 + ε) · m · w / W⌉          ε = 0.25, m = 10, 4 equal nodes: ⌈3.125⌉ = 4
 *
 * The capacities add up to at least (1 + ε) · m and only m - 1 requests are assigned, so some node always has spare
 * capacity. Floating-point errors do not matter, because any sum above m - 1 is enough.
 *
 * Unlike in the paper, a request is never reassigned when the bound decreases. After other requests complete, a node
 * may exceed the new bound. It then receives no requests until it is below the bound.
 *
 * @example
 * ```ts
 * import { bounded, Ring } from '@dsys/hashring';
 *
 * const balancer = bounded(Ring.of(['a', 'b', 'c']), { epsilon: 0.25 });
 * const lease = balancer.acquire('user:42');
 * try {
 *   console.log(`send the request to ${lease.node}`); // → send the request to a
 * } finally {
 *   lease.release();
 * }
 * ```
 */
export function bounded<N extends RingNode>(ring: Ring<N>, options: BoundedOptions): BoundedLoads<N> {
  return new Loads(ring, epsilonOf(options));
}

/** Returns a node's capacity for one more request, given the requests in flight on all nodes. */
export const boundedCapacity = (epsilon: number, inFlight: number, weight: number, totalWeight: number): number =>
  Math.ceil(((1 + epsilon) * (inFlight + 1) * weight) / totalWeight);

/** Validates the options, and returns ε. */
export function epsilonOf(options: BoundedOptions): number {
  const { epsilon } = resolveStructureOptions('bounded', options, { epsilon: true });
  if (!(epsilon > 0 && epsilon <= 1000)) throw outOfRange('epsilon', 'above 0 and at most 1000', epsilon);
  // Text from an environment variable passes the check, and `1 + epsilon` would concatenate it.
  return Number(epsilon);
}

class Loads<N extends RingNode> extends Printable implements BoundedLoads<N> {
  readonly epsilon: number;
  #ring: Ring<N>;
  /** Per-node state, by node index. */
  #places: readonly Place[] = [];
  /** Total weight of the nodes that are up and reachable, and the number of leases on them. */
  #weight = 0;
  #inFlight = 0;

  constructor(ring: Ring<N>, epsilon: number) {
    super();
    this.epsilon = epsilon;
    this.#ring = ring;
    this.follow(ring);
  }

  get ring(): Ring<N> {
    return this.#ring;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  acquire(key: Key, options?: AcquireOptions<N>): Lease<N> {
    // `keys.map(loads.acquire, loads)` passes an index.
    if (typeof options === 'object') {
      resolveStructureOptions('acquire', options ?? {}, { skip: true }, { suggestions: { exclude: 'skip' } });
    }
    if (this.#weight === 0) {
      throw new RingError('no-node-up', 'every node is down; call setUp for a node, or call follow with another ring');
    }

    const { nodes } = this.#ring.roster;
    const skipped = options?.skip ? this.#skipped(options.skip) : undefined;
    const totals = skipped && totalsOf(this.#places, skipped);
    if (totals?.weight === 0) throw new RingError('no-node-up', 'every node is down or skipped');

    const walk = this.#ring.walk(key);
    for (let steps = walk.length; steps > 0; steps--) {
      const index = walk.nextNode();
      const place = this.#places[index]!;
      if (skipped?.[index]) continue;
      if (place.load < this.#capacity(place, totals?.inFlight, totals?.weight)) {
        return this.#lease(nodes[index]!, place);
      }
    }

    throw new InvariantViolation(
      'the total capacity of the nodes that are up must exceed the number of requests in flight',
    );
  }

  setHealth(id: string, isUp: boolean): void {
    if (!this.#ring.has(id)) return;
    if (isUp) {
      this.setUp(id);
    } else {
      this.setDown(id);
    }
  }

  setDown(id: string): void {
    if (arguments.length > 1) checkOneArgument('setDown', arguments);
    this.#place(id).up = false;
    this.#count();
  }

  setUp(id: string): void {
    if (arguments.length > 1) checkOneArgument('setUp', arguments);
    this.#place(id).up = true;
    this.#count();
  }

  isUp(id: string): boolean {
    return this.#place(id).up;
  }

  loadOf(id: string): number {
    return this.#place(id).load;
  }

  capacityOf(id: string): number {
    return this.#capacity(this.#place(id));
  }

  follow(ring: Ring<N>): void {
    const before = new Map(this.#ring.roster.members.map(({ id }, i) => [id, this.#places[i]]));
    for (const place of this.#places) place.reachable = false;
    this.#ring = ring;
    this.#places = ring.roster.members.map(({ id, weight }) =>
      Object.assign(before.get(id) ?? { load: 0, up: true, reachable: false }, { weight }),
    );
    const { count, owners } = ring.table;
    for (let i = 0; i < count; i++) this.#places[owners[i]!]!.reachable = true;
    this.#count();
  }

  #place(id: string): Place {
    return this.#places[this.#ring.roster.at(id)]!;
  }

  /** Returns whether each node is skipped, by node index. */
  #skipped(skip: Skip<N>): boolean[] {
    const { nodes } = this.#ring.roster;
    if (typeof skip === 'function') return nodes.map((node) => skip(node));
    const ids = new Set(listed('skip', skip, (node) => idOf(node ?? '')));
    return nodes.map((node) => ids.has(idOf(node)));
  }

  #capacity({ up, reachable, weight }: Place, inFlight = this.#inFlight, totalWeight = this.#weight): number {
    return up && reachable ? boundedCapacity(this.epsilon, inFlight, weight, totalWeight) : 0;
  }

  #lease(node: N, place: Place): Lease<N> {
    place.load++;
    this.#inFlight++;
    let held = true;
    const release = (): void => {
      if (!held) return;
      held = false;
      place.load--;
      if (place.up && place.reachable) this.#inFlight--;
    };
    return { node, release };
  }

  #count(): void {
    const { weight, inFlight } = totalsOf(this.#places);
    this.#weight = weight;
    this.#inFlight = inFlight;
  }

  /** @internal */
  printedForm(): PrintedForm {
    return ['BoundedLoads', { epsilon: this.epsilon, inFlight: this.inFlight, ring: this.ring }];
  }
}

/** Sums the weights and loads of the nodes that are up and reachable. */
function totalsOf(places: readonly Place[], skipped?: readonly boolean[]): { weight: number; inFlight: number } {
  const totals = { weight: 0, inFlight: 0 };
  for (let i = 0; i < places.length; i++) {
    const { up, reachable, weight, load } = places[i]!;
    if (!up || !reachable || skipped?.[i]) continue;
    totals.weight += weight;
    totals.inFlight += load;
  }
  return totals;
}
