/**
 * CAP for any register (Gilbert and Lynch, *Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web
 * Services*, 2002, Theorem 1). The network falls into two parts. A client writes in one and another reads in the other:
 *
 *     write ─► [ n1  n2 ]  ✂  [ n3 ] ◄─ read        No message crosses, so n3 can't tell whether there was a write.
 *
 * Either a request has no answer, or the read gives the old value. A node that says no has answered: such a register gives up service
 * openly, and the theorem has nothing against it.
 */
import { same } from '@dsys/check';
import { optionsOf, outOfRange, wrongType } from '@dsys/codec';
import type { Vocabulary } from '@dsys/core';
import type { Run, System } from '@dsys/sim';
import { acceptsClients } from './accepts-clients.js';
import { checkFunction } from './configurations.js';
import { TheoremsError } from './errors.js';
import { CalmWorld, type Heard } from './fault-free-world.js';

/** The two requests, and where the network is cut. */
export interface GilbertLynchOptions<Op> {
  /** An operation of the system's workload that changes what `read` gives. */
  readonly write: Op;
  readonly read: Op;
  /** The nodes on the writer's side of the cut. The reader has the others. */
  readonly side: readonly string[];
  /** How long a client waits for an answer, in the world's time. Default 60,000. */
  readonly patienceMs?: number;
  /** Most steps of the world before the search gives up. Default 100,000. */
  readonly maxSteps?: number;
  /** Reads from a refusal which node to ask instead. Default: its field `hint` or `leader`, if that is a node. */
  readonly hint?: (answer: unknown) => string | null;
}

/** A request, the node that it was last made to, and what became of it. */
export interface Request<Op> {
  readonly op: Op;
  readonly node: string;
  /** `silent`: no answer in all that time, or only that nobody knows. */
  readonly outcome: 'answered' | 'refused' | 'silent';
  readonly value: unknown;
}

/** Both requests under the partition, and which of them shows the loss. */
export interface Partition<Op> {
  /** The request without an answer, or the read that gave an old value. Null where a node refused instead. */
  readonly broken: 'unanswered' | 'stale' | null;
  readonly write: Request<Op>;
  readonly read: Request<Op>;
  /** The value that the read gives after the write when all links are whole. */
  readonly expected: unknown;
  /** The schedule: `replay` of `@dsys/sim` runs it again. */
  readonly run: Run;
}

/** Parts the network, and tells which half of CAP the register gives up. */
export function gilbertLynch<V extends Vocabulary, Op>(
  system: System<V, Op>,
  options: GilbertLynchOptions<Op>,
): Partition<Op> {
  const { write, read, side, patienceMs = 60_000, maxSteps = 100_000, hint = hintIn } = optionsOf(options);
  if (typeof system?.protocol?.recover !== 'function') throw wrongType('system', 'a system of @dsys/sim', system);
  if (system.workload === undefined) throw wrongType('system.workload', 'the operations of clients', undefined);
  if (write === undefined || read === undefined)
    throw wrongType('write and read', 'operations of the workload', undefined);
  if (!Array.isArray(side)) throw wrongType('side', 'a list of nodes', side);
  const near = system.nodes.filter((id) => side.includes(id));
  const far = system.nodes.filter((id) => !side.includes(id));
  if (near.length !== side.length || near.length === 0 || far.length === 0)
    throw outOfRange('side', 'some of the nodes and not all', side.join());
  const { workload } = system;
  for (const part of [near, far])
    if (!part.some((id) => acceptsClients(workload, id)))
      throw outOfRange('side', 'such that clients may ask a node on either side', side.join());
  for (const [name, value] of Object.entries({ patienceMs, maxSteps }))
    if (!(Number.isSafeInteger(value) && value >= 1)) throw outOfRange(name, 'an integer from 1', value);
  checkFunction('hint', hint);
  const client = { patienceMs, hint, mayRepeat: false };
  const reader = { ...client, mayRepeat: true };

  const whole = new CalmWorld(system, maxSteps);
  const before = request(whole, system.nodes, read, reader);
  request(whole, system.nodes, write, client);
  // Some registers bring a write to all nodes after its answer, and some answer from a cache for a while.
  let expected = before;
  for (let i = 0; i < 10 && same(before.value, expected.value); i++) {
    whole.wait(patienceMs / 10);
    expected = request(whole, system.nodes, read, reader);
  }
  if (expected.outcome !== 'answered' || same(before.value, expected.value))
    throw new TheoremsError('write-not-seen', 'With whole links a read does not show the write: choose another one.');

  const parted = new CalmWorld(system, maxSteps);
  request(parted, system.nodes, read, reader); // The system elects a leader if it needs one.
  parted.part(new Set(near));
  const written = request(parted, near, write, client);
  const seen = request(parted, far, read, reader);
  const isStale = written.outcome === 'answered' && seen.outcome === 'answered';
  if (isStale && same(seen.value, expected.value))
    throw new TheoremsError(
      'not-by-messages',
      'The read shows the write, and no message crossed: nodes share something else.',
    );
  const isSilent = written.outcome === 'silent' || seen.outcome === 'silent';
  const broken = isSilent ? 'unanswered' : isStale ? 'stale' : null;
  return { broken, write: written, read: seen, expected: expected.value, run: parted.run() };
}

interface Client {
  readonly patienceMs: number;
  readonly hint: (answer: unknown) => string | null;
  /** Whether a request whose outcome nobody knows can be made again. A write could happen twice. */
  readonly mayRepeat: boolean;
}

/** Between two rounds of refusals. */
const PAUSE_MS = 100;

/**
 * A client with these nodes in reach. It asks each of them once in a round, those that others name first: hints can lead in a circle. In the
 * next round another node may lead. It takes no for an answer when its patience is over.
 */
function request<V extends Vocabulary, Op>(
  calm: CalmWorld<V, Op>,
  nodes: readonly string[],
  op: Op,
  { patienceMs, hint, mayRepeat }: Client,
): Request<Op> {
  const open = nodes.filter((id) => calm.world.canAsk(id));
  const until = calm.world.now + patienceMs * 1000;
  let left = open;
  let node = open[0]!;
  for (;;) {
    const heard: Heard | null = calm.ask(node, op, patienceMs);
    if (heard?.type === 'ok') return { op, node, outcome: 'answered', value: heard.value };
    if (heard === null || (heard.type === 'info' && !mayRepeat)) return { op, node, outcome: 'silent', value: null };
    if (calm.world.now >= until)
      return { op, node, outcome: heard.type === 'info' ? 'silent' : 'refused', value: null };
    left = left.filter((id) => id !== node);
    if (left.length === 0) {
      calm.wait(PAUSE_MS);
      left = open;
    }
    const hinted = hint(heard.answer);
    const place = open.indexOf(node);
    const inTurn = [...open.slice(place + 1), ...open.slice(0, place + 1)].find((id) => left.includes(id))!;
    node = hinted !== null && hinted !== node && left.includes(hinted) ? hinted : inTurn;
  }
}

export function hintIn(answer: unknown): string | null {
  const { hint, leader } = (answer ?? {}) as { readonly hint?: unknown; readonly leader?: unknown };
  const node = hint ?? leader;
  return typeof node === 'string' ? node : null;
}
