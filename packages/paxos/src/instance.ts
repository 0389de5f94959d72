/**
 * A Paxos instance decides one value. Its name, acceptors and quorums never change. Nodes that disagree on them could
 * choose two values, so every frame and every disk identifies its instance.
 */
import { ByteWriter, type OptionNames, outOfRange, requireOptions, writeString, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { MAX_NAME_BYTES, MAX_NODES } from './codec/limits.ts';
import { checkQuorums } from './disjoint-quorums.ts';
import { fastQuorumSizes } from './fast-quorums.ts';
import { checkQuorumNames, checkQuorumSystem } from './quorum-checks.ts';
import { membersOf, type QuorumSystem } from './quorums.ts';

/** Configuration of one single-decree Paxos instance. Must be the same on all nodes. */
export interface PaxosInstance {
  /** Name that distinguishes this instance from others on the same nodes. 1 to 64 bytes of UTF-8. */
  readonly name: string;
  /** IDs of the nodes that vote, 1 to 1,000. */
  readonly acceptors: readonly NodeId[];
  /**
   * IDs of the nodes that may propose.
   *
   * @defaultValue `acceptors`
   */
  readonly proposers?: readonly NodeId[];
  /**
   * IDs of the nodes that are notified of the decision, in addition to the proposers.
   *
   * @defaultValue `acceptors`
   */
  readonly learners?: readonly NodeId[];
  /**
   * Quorum systems for phase 1 (prepare) and phase 2 (accept). They must intersect.
   *
   * @defaultValue majorities of `acceptors`
   */
  readonly quorums?: { readonly phase1: QuorumSystem; readonly phase2: QuorumSystem };
  /**
   * Enables Fast Paxos, which chooses an uncontended value in two message delays. Cannot be combined with `quorums`.
   *
   * @defaultValue false
   */
  readonly fast?: boolean;
}

export const INSTANCE_NAMES: OptionNames<PaxosInstance> = {
  name: true,
  acceptors: true,
  proposers: true,
  learners: true,
  quorums: true,
  fast: true,
};

/**
 * A validated instance with defaults applied. All lists are sorted by ID.
 *
 * @internal
 */
export interface Instance {
  readonly name: string;
  readonly acceptors: readonly NodeId[];
  readonly proposers: readonly NodeId[];
  /** All nodes that are notified of the decision: proposers and learners. */
  readonly audience: readonly NodeId[];
  readonly phase1: QuorumSystem;
  readonly phase2: QuorumSystem;
  /** The fast quorums, or `null` if Fast Paxos is disabled. */
  readonly fast: QuorumSystem | null;
  /** The acceptor that recovers from a collision in the fast round. */
  readonly coordinator: NodeId;
  /** Configuration hash: a 32-bit checksum of the acceptors, the quorums and `fast`. */
  readonly mark: number;
}

/**
 * Validates an instance and applies defaults. Throws `RangeError`, `TypeError` or `NonIntersectingQuorums`. `called`
 * overrides the option names used in error messages.
 */
export function checkInstance(
  of: PaxosInstance,
  called: { readonly name: string; readonly acceptors: string } = { name: 'name', acceptors: 'acceptors' },
): Instance {
  const { name, quorums, fast = false } = of;
  checkName(called.name, name);
  const acceptors = nodesOf(called.acceptors, of.acceptors);
  if (acceptors.length === 0) throw outOfRange(called.acceptors, 'at least one node', 'none');

  const proposers = nodesOf('proposers', of.proposers ?? acceptors);
  if (proposers.length === 0) throw outOfRange('proposers', 'at least one node', 'none');

  const learners = nodesOf('learners', of.learners ?? acceptors);
  if (typeof fast !== 'boolean') throw wrongType('fast', 'true or false', fast);
  if (fast && quorums !== undefined) throw outOfRange('fast', 'false if quorums is set', fast);

  checkQuorumNames(quorums);
  const majority: QuorumSystem = { kind: 'majority', members: acceptors };
  const { phase1, phase2 } = quorums === undefined ? { phase1: majority, phase2: majority } : requireOptions(quorums);
  for (const [phase, system] of Object.entries({ phase1, phase2 })) {
    checkQuorumSystem(system, `quorums.${phase}`);
    for (const member of membersOf(system)) {
      if (!acceptors.includes(member)) {
        throw outOfRange(`quorums.${phase}`, 'a quorum system whose members are all acceptors', member);
      }
    }
  }

  checkQuorums(phase1, phase2);
  const needed = fastQuorumSizes(acceptors.length).fast;
  return {
    name,
    acceptors,
    proposers,
    audience: sorted(new Set([...proposers, ...learners])),
    phase1,
    phase2,
    fast: fast ? { kind: 'counted', members: acceptors, needed } : null,
    coordinator: acceptors[0]!,
    mark: configurationHash(JSON.stringify([acceptors, inOrder(phase1), inOrder(phase2), fast])),
  };
}

/** Returns the identity stored on a node's disk. */
export const identityOf = ({ name }: Instance, id: NodeId, incarnation: number): Identity => ({
  cluster: name,
  group: 0,
  id,
  incarnation,
});

function checkName(option: string, name: string): void {
  if (typeof name !== 'string') throw wrongType(option, 'a string', name);
  const expected = `1 to ${MAX_NAME_BYTES} bytes of UTF-8`;
  if (name === '' || name.length > MAX_NAME_BYTES) throw outOfRange(option, expected, name);
  try {
    writeString(new ByteWriter(), name, MAX_NAME_BYTES);
  } catch {
    throw outOfRange(option, expected, name);
  }
}

function nodesOf(option: string, nodes: readonly NodeId[]): NodeId[] {
  if (!Array.isArray(nodes)) throw wrongType(option, 'an array of node ids', nodes);
  if (nodes.length > MAX_NODES) throw outOfRange(option, `at most ${MAX_NODES} nodes`, nodes.length);
  for (const [i, id] of nodes.entries()) checkNodeId(`${option}[${i}]`, id);
  const each = new Set<NodeId>(nodes);
  if (each.size < nodes.length) {
    throw outOfRange(option, 'a list that has each node once', `${nodes.length - each.size} duplicate(s)`);
  }
  return sorted(each);
}

const sorted = (ids: Iterable<NodeId>): NodeId[] => [...ids].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));

/** Returns a canonical form that does not depend on member order. Grid rows keep their order. */
function inOrder(system: QuorumSystem): unknown {
  switch (system.kind) {
    case 'majority':
      return ['majority', sorted(system.members)];
    case 'counted':
      return ['counted', sorted(system.members), system.needed];
    case 'weighted':
      return ['weighted', sorted(Object.keys(system.weights)).map((id) => [id, system.weights[id]]), system.needed];
    case 'grid':
      return ['grid', system.rows, system.quorum];
    case 'listed':
      return ['listed', sorted(system.quorums.map((quorum) => JSON.stringify(sorted(quorum))))];
  }
}

/** FNV-1a over UTF-16 code units. It detects misconfiguration, not tampering. */
function configurationHash(text: string): number {
  let mark = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) mark = Math.imul(mark ^ text.charCodeAt(i), 0x01000193);
  return mark >>> 0;
}
