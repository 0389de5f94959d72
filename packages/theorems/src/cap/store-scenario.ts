/** Runs scripted requests and partitions against a store, and checks the history for linearizability. */
import { type HistoryEvent, linearizable, register } from '@dsys/check';
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { type ProtocolTypes, type Random, seededRandom } from '@dsys/core';
import type { System } from '@dsys/sim';
import { checkFunction } from '../state-space/configuration-graph.ts';
import { hintIn } from './gilbert-lynch.ts';
import { type ClientResponse, TimedWorld } from './timed-world.ts';

const OPTION_NAMES: OptionNames<StoreScenarioOptions> = {
  delayMs: true,
  clientTimeoutMs: true,
  seed: true,
  maxSteps: true,
  hint: true,
};

const STEP_FIELDS = { write: true, read: true, cut: true, waitMs: true } as const;

/** One register of a simulated system. */
export interface Store<V extends ProtocolTypes, Op> {
  /** The system. Its workload must report the result of a read as the written number, or null. */
  readonly system: System<V, Op>;
  /** Returns the operation that writes this number. Numbers increase with each write. */
  write(value: number): Op;
  /** The operation that reads the number. */
  read(): Op;
}

/** One step of a scenario. */
export type StoreStep =
  /** A client at this node writes the next number, starting at 1. */
  | { readonly write: string }
  | { readonly read: string }
  /** Partitions these nodes from the others. An empty list heals the network. */
  | { readonly cut: readonly string[] }
  | { readonly waitMs: number };

/** Options of {@link runStoreScenario}. */
export interface StoreScenarioOptions {
  /**
   * One-way message delay in virtual milliseconds.
   *
   * @defaultValue 25
   */
  readonly delayMs?: number;
  /**
   * Request timeout in virtual milliseconds.
   *
   * @defaultValue 5,000
   */
  readonly clientTimeoutMs?: number;
  /**
   * Seed for random delays, which make one message in three take 2 to 8 times as long.
   *
   * @defaultValue none: all messages take `delayMs`
   */
  readonly seed?: number;
  /**
   * Maximum number of simulation steps.
   *
   * @defaultValue 200,000
   */
  readonly maxSteps?: number;
  /**
   * Extracts the leader hint from a rejection: the node on which to retry.
   *
   * @defaultValue the response's `hint` or `leader` field
   */
  readonly hint?: (answer: unknown) => string | null;
}

/** A request and its outcome. */
export interface StoreRequest {
  /** The node at which the client runs. */
  readonly node: string;
  readonly f: 'write' | 'read';
  /** The number that was written or read. Null if the register was empty or the read was not answered. */
  readonly value: number | null;
  /**
   * `refused` means that the nodes rejected it until the timeout. `silent` means no response, or a write with an
   * unknown outcome.
   */
  readonly outcome: 'answered' | 'refused' | 'silent';
  /** Start time in virtual milliseconds. */
  readonly fromMs: number;
  /** Latency in virtual milliseconds. */
  readonly tookMs: number;
}

/** A history and its linearizability verdict. */
export interface StoreTrial {
  readonly requests: readonly StoreRequest[];
  /** A small set of requests that cannot be linearized, or null if the history is linearizable. */
  readonly contradiction: readonly StoreRequest[] | null;
}

/**
 * Runs a sequence of requests, partitions and waits against a store, and checks the history for linearizability.
 *
 * @throws TypeError or RangeError if a step or an option is invalid.
 * @throws TheoremsError if a node fails or `maxSteps` is reached.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { runStoreScenario, type Store } from '@dsys/theorems';
 *
 * declare const store: Store<ProtocolTypes, string>;
 * const { contradiction } = runStoreScenario(store, [{ cut: ['n3'] }, { write: 'n1' }, { read: 'n3' }]);
 * ```
 */
export function runStoreScenario<V extends ProtocolTypes, Op>(
  store: Store<V, Op>,
  steps: readonly StoreStep[],
  options: StoreScenarioOptions = {},
): StoreTrial {
  resolveOptions('runStoreScenario', options, OPTION_NAMES);
  const settings = settingsOf(store, options);
  if (!Array.isArray(steps)) throw wrongType('steps', 'a list of steps', steps);

  for (const [i, step] of steps.entries()) checkStep(`steps[${i}]`, step, store.system.nodes);
  const clients = new Clients(store, settings, options.seed === undefined ? null : seededRandom(options.seed));
  for (const step of steps) {
    if ('cut' in step) {
      clients.part(step.cut);
    } else if ('waitMs' in step) {
      clients.wait(step.waitMs);
    } else {
      clients.requestAndWait('write' in step ? 'write' : 'read', 'write' in step ? step.write : step.read);
    }
  }

  return clients.trial();
}

export type Settings = Required<Omit<StoreScenarioOptions, 'seed'>>;

/** Checks the store, and fills in the defaults. */
export function settingsOf<V extends ProtocolTypes, Op>(store: Store<V, Op>, options: StoreScenarioOptions): Settings {
  const { delayMs = 25, clientTimeoutMs = 5_000, maxSteps = 200_000, hint = hintIn } = options;
  if (typeof store !== 'object' || store === null) throw wrongType('store', '{ system, write, read }', store);

  const { system } = store;
  if (typeof system?.protocol?.recover !== 'function') {
    throw wrongType('store.system', 'a System from @dsys/sim', system);
  }
  if (!Array.isArray(system.nodes)) throw wrongType('store.system.nodes', 'a list of nodes', system.nodes);
  if (system.workload === undefined) throw wrongType('store.system.workload', 'a Workload from @dsys/sim', undefined);

  checkFunction('store.write', store.write);
  checkFunction('store.read', store.read);
  checkFunction('hint', hint);
  for (const [name, value] of Object.entries({ delayMs, clientTimeoutMs, maxSteps })) checkCount(name, value, 1);
  return { delayMs, clientTimeoutMs, maxSteps, hint };
}

/** Delay between rounds of retries. */
const PAUSE_US = 100_000;

/** Simulated clients and their history. */
export class Clients<V extends ProtocolTypes, Op> {
  private readonly store: Store<V, Op>;
  private readonly settings: Settings;
  private readonly timed: TimedWorld<V, Op>;
  private readonly requests: StoreRequest[] = [];
  private readonly history: HistoryEvent[] = [];
  private side: ReadonlySet<string> = new Set();
  private written = 0;
  /** The value that all nodes have when the history begins. */
  private first: number | null = null;

  constructor(store: Store<V, Op>, settings: Settings, random: Random | null) {
    this.store = store;
    this.settings = settings;
    this.timed = new TimedWorld(store.system, settings.delayMs, settings.maxSteps, random);
  }

  part(side: readonly string[]): void {
    this.side = new Set(side);
    this.timed.part(this.side);
  }

  wait(ms: number): void {
    let isOver = false;
    this.timed.after(Math.round(ms * 1_000), () => {
      isOver = true;
    });
    this.timed.until(() => isOver);
  }

  requestAndWait(f: StoreRequest['f'], node: string): StoreRequest {
    let request: StoreRequest | null = null;
    this.ask(f, node, (done) => {
      request = done;
    });
    this.timed.until(() => request !== null);
    return request!;
  }

  /** Runs the simulation until the predicate is true. */
  until(isOver: () => boolean): void {
    this.timed.until(isOver);
  }

  /** Clears the history. Every node must already return the latest write. */
  forget(): void {
    this.requests.length = 0;
    this.history.length = 0;
    this.first = this.written;
  }

  trial(): StoreTrial {
    // All writes are distinct, so the checker reaches a verdict for any length.
    const verdict = linearizable(this.history, { ...register, init: this.first });
    const contradiction =
      verdict.verdict === 'illegal'
        ? verdict.witness.operations.map(({ process }) => this.requests[process as number]!)
        : null;
    return { requests: this.requests.filter((request) => request !== undefined), contradiction };
  }

  /**
   * Tries the local node, then a hinted node, then the other reachable nodes, and repeats after a delay until the
   * timeout. A write with an unknown outcome is not retried, because it could take effect twice.
   */
  ask(f: StoreRequest['f'], node: string, then: (request: StoreRequest) => void): void {
    const { timed, store, settings, history, requests } = this;
    const process = requests.length;
    const fromMs = timed.nowMs;
    const given = f === 'write' ? ++this.written : null;
    const op = given === null ? store.read() : store.write(given);
    const reach = [...timed.world.nodes.keys()].filter((id) => this.side.has(id) === this.side.has(node));
    const open = [node, ...reach.filter((id) => id !== node)].filter((id) => timed.world.canAsk(id));
    let isOver = false;
    let wasRejected = open.length === 0;
    let isPending = false;

    const end = (outcome: StoreRequest['outcome'], read: unknown): void => {
      if (isOver) return;
      isOver = true;
      const value = f === 'write' ? given : this.checkedRead(read);
      const request = { node, f, value, outcome, fromMs, tookMs: timed.nowMs - fromMs };
      requests[process] = request;
      const type = outcome === 'answered' ? 'ok' : outcome === 'refused' ? 'fail' : 'info';
      history.push({ process, type, f, value });
      then(request);
    };

    const attempt = (at: string, left: readonly string[]): void => {
      if (isOver) return;

      isPending = true;
      const networkDelayUs = at === node ? 0 : timed.delayUs;

      const onResponse = ({ type, value, answer }: ClientResponse): void => {
        if (isOver) return;

        isPending = false;
        if (type === 'ok') return end('answered', value);
        if (type === 'info' && f === 'write') return end('silent', null);

        wasRejected = true;
        const others = left.filter((id) => id !== at);
        const hinted = settings.hint(answer);
        const next = others.find((id) => id === hinted) ?? others[0];
        if (next === undefined) {
          timed.after(PAUSE_US, () => attempt(open[0]!, open));
        } else {
          attempt(next, others);
        }
      };

      timed.after(networkDelayUs, () =>
        timed.ask(at, op, (response) => timed.after(networkDelayUs, () => onResponse(response))),
      );
    };

    requests.length++;
    history.push({ process, type: 'invoke', f, value: given });
    timed.after(settings.clientTimeoutMs * 1_000, () =>
      // A pending write may still take effect.
      end(wasRejected && !(isPending && f === 'write') ? 'refused' : 'silent', null),
    );
    if (open.length > 0) attempt(open[0]!, open);
  }

  /** Rejects values that were never written, which would otherwise look like stale reads. */
  private checkedRead(read: unknown): number | null {
    if (read === null) return null;
    const isWritten = Number.isSafeInteger(read) && (read as number) >= 1 && (read as number) <= this.written;
    if (isWritten) return read as number;
    const name = 'the value of a read';
    if (typeof read !== 'number') throw wrongType(name, 'a previously written number, or null', read);
    throw outOfRange(name, `a previously written number (1..${this.written}) or null`, read);
  }
}

function checkStep(name: string, step: StoreStep, nodes: readonly string[]): void {
  if (typeof step !== 'object' || step === null) {
    throw wrongType(name, '{ write }, { read }, { cut } or { waitMs }', step);
  }
  resolveOptions(name, step as object, STEP_FIELDS);

  if ('waitMs' in step) return checkCount(`${name}.waitMs`, step.waitMs, 0);
  const named = 'cut' in step ? step.cut : ['write' in step ? step.write : step.read];
  if (!Array.isArray(named)) throw wrongType(`${name}.cut`, 'a list of nodes', named);
  for (const id of named) if (!nodes.includes(id)) throw outOfRange(name, `one of ${nodes.join(', ')}`, String(id));
}

function checkCount(name: string, value: number, least: number): void {
  if (typeof value !== 'number') throw wrongType(name, 'a number', value);
  if (!Number.isSafeInteger(value) || value < least) throw outOfRange(name, `an integer of at least ${least}`, value);
}
