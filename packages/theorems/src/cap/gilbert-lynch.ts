/**
 * The CAP proof applied to any register (Gilbert and Lynch, *Brewer's Conjecture and the Feasibility of Consistent,
 * Available, Partition-Tolerant Web Services*, 2002, Theorem 1). A client writes on one side of a partition, and
 * another reads on the other side:
 *
 *     write ─► [ n1  n2 ]  ✂  [ n3 ] ◄─ read        No message crosses, so n3 cannot know about the write.
 *
 * Either a request is not answered or the read is stale. An explicit rejection is reported as neither, because the
 * register then gives up availability openly.
 */
import { same } from '@dsys/check';
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { ProtocolTypes } from '@dsys/core';
import type { Run, System } from '@dsys/sim';
import { TheoremsError } from '../errors.ts';
import { checkFunction } from '../state-space/configuration-graph.ts';
import { type ClientResponse, FaultFreeWorld } from './fault-free-world.ts';

const OPTION_NAMES: OptionNames<GilbertLynchOptions<unknown>> = {
  write: true,
  read: true,
  side: true,
  clientTimeoutMs: true,
  maxSteps: true,
  hint: true,
};

/** Options of {@link gilbertLynch}. */
export interface GilbertLynchOptions<Op> {
  /** A workload operation that changes the result of `read`. */
  readonly write: Op;
  /** A workload operation that reads the register. */
  readonly read: Op;
  /** The nodes on the writer's side of the partition. The reader uses the others. */
  readonly side: readonly string[];
  /**
   * Request timeout in virtual milliseconds.
   *
   * @defaultValue 60,000
   */
  readonly clientTimeoutMs?: number;
  /**
   * Maximum number of simulation steps.
   *
   * @defaultValue 100,000
   */
  readonly maxSteps?: number;
  /**
   * Extracts the leader hint from a rejection: the node on which to retry.
   *
   * @defaultValue the response's `hint` or `leader` field
   */
  readonly hint?: (answer: unknown) => string | null;
}

/** A request, the node that last received it, and its outcome. */
export interface Request<Op> {
  readonly op: Op;
  readonly node: string;
  /**
   * `refused` means that the nodes rejected it until the timeout. `silent` means no response, or an unknown outcome.
   */
  readonly outcome: 'answered' | 'refused' | 'silent';
  readonly value: unknown;
}

/** The result of {@link gilbertLynch}. */
export interface Partition<Op> {
  /**
   * `unanswered` if a request got no response, `stale` if the read missed the write, or null if a node rejected a
   * request.
   */
  readonly broken: 'unanswered' | 'stale' | null;
  readonly write: Request<Op>;
  readonly read: Request<Op>;
  /** The value that the read returns after the write if there is no partition. */
  readonly expected: unknown;
  /** The schedule, which `replay` from `@dsys/sim` accepts. */
  readonly run: Run;
}

/**
 * Partitions the network, writes on one side and reads on the other. Reports whether the register gives up consistency
 * or availability.
 *
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import type { System } from '@dsys/sim';
 * import { gilbertLynch } from '@dsys/theorems';
 *
 * declare const system: System<ProtocolTypes, string>;
 * console.log(gilbertLynch(system, { write: 'set 1', read: 'get', side: ['n1', 'n2'] }).broken);
 * ```
 */
export function gilbertLynch<V extends ProtocolTypes, Op>(
  system: System<V, Op>,
  options: GilbertLynchOptions<Op>,
): Partition<Op> {
  resolveOptions('gilbertLynch', options, OPTION_NAMES);
  const { write, read, side, clientTimeoutMs = 60_000, maxSteps = 100_000, hint = hintIn } = options;
  if (typeof system?.protocol?.recover !== 'function') throw wrongType('system', 'a System from @dsys/sim', system);
  if (system.workload === undefined) throw wrongType('system.workload', 'a Workload from @dsys/sim', undefined);
  if (write === undefined || read === undefined) {
    throw wrongType('write and read', 'operations of the workload', undefined);
  }
  if (!Array.isArray(side)) throw wrongType('side', 'a list of nodes', side);

  const near = system.nodes.filter((id) => side.includes(id));
  const far = system.nodes.filter((id) => !side.includes(id));
  if (near.length !== side.length || near.length === 0 || far.length === 0) {
    throw outOfRange('side', 'a non-empty proper subset of the nodes', side.join());
  }

  const { workload } = system;
  for (const part of [near, far]) {
    if (!part.some((id) => workload.acceptsClients?.(id) !== false)) {
      throw outOfRange('side', 'chosen so that each side has a node that accepts clients', side.join());
    }
  }

  for (const [name, value] of Object.entries({ clientTimeoutMs, maxSteps })) {
    if (!(Number.isSafeInteger(value) && value >= 1)) throw outOfRange(name, 'a positive integer', value);
  }

  checkFunction('hint', hint);
  const client = { clientTimeoutMs, hint, mayRepeat: false };
  const reader = { ...client, mayRepeat: true };

  const whole = new FaultFreeWorld(system, maxSteps);
  const before = request(whole, system.nodes, read, reader);
  request(whole, system.nodes, write, client);

  // Some registers replicate asynchronously or serve cached values, so retry the read.
  let expected = before;
  for (let i = 0; i < 10 && same(before.value, expected.value); i++) {
    whole.wait(clientTimeoutMs / 10);
    expected = request(whole, system.nodes, read, reader);
  }

  if (expected.outcome !== 'answered' || same(before.value, expected.value)) {
    throw new TheoremsError(
      'write-not-seen',
      'Even without a partition, the read does not return the write: choose a write that changes the result.',
    );
  }

  const parted = new FaultFreeWorld(system, maxSteps);
  request(parted, system.nodes, read, reader); // This request lets the system elect a leader, if it needs one.
  parted.part(new Set(near));

  const written = request(parted, near, write, client);
  const seen = request(parted, far, read, reader);
  const isStale = written.outcome === 'answered' && seen.outcome === 'answered';
  if (isStale && same(seen.value, expected.value)) {
    throw new TheoremsError(
      'not-by-messages',
      'The read returned the write although no message crossed the partition. The nodes must not share state.',
    );
  }

  const isSilent = written.outcome === 'silent' || seen.outcome === 'silent';
  const broken = isSilent ? 'unanswered' : isStale ? 'stale' : null;
  return { broken, write: written, read: seen, expected: expected.value, run: parted.run() };
}

interface Client {
  readonly clientTimeoutMs: number;
  readonly hint: (answer: unknown) => string | null;
  /** Whether a request with an unknown outcome may be retried. A retried write could take effect twice. */
  readonly mayRepeat: boolean;
}

/** Delay between rounds of retries. */
const PAUSE_MS = 100;

/**
 * Sends a request to the reachable nodes. Each round tries every node once, hinted nodes first, because hints can form
 * a cycle. Rounds repeat until the timeout, because the leader may change.
 */
function request<V extends ProtocolTypes, Op>(
  simulation: FaultFreeWorld<V, Op>,
  nodes: readonly string[],
  op: Op,
  { clientTimeoutMs, hint, mayRepeat }: Client,
): Request<Op> {
  const open = nodes.filter((id) => simulation.world.canAsk(id));
  const until = simulation.world.now + clientTimeoutMs * 1000;
  let left = open;
  let node = open[0]!;
  for (;;) {
    const response: ClientResponse | null = simulation.ask(node, op, clientTimeoutMs);
    if (response?.type === 'ok') return { op, node, outcome: 'answered', value: response.value };
    if (response === null || (response.type === 'info' && !mayRepeat)) {
      return { op, node, outcome: 'silent', value: null };
    }
    if (simulation.world.now >= until) {
      return { op, node, outcome: response.type === 'info' ? 'silent' : 'refused', value: null };
    }

    left = left.filter((id) => id !== node);
    if (left.length === 0) {
      simulation.wait(PAUSE_MS);
      left = open;
    }

    const hinted = hint(response.answer);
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
