/**
 * Measures the CAP and PACELC class of a store (Abadi, *Consistency Tradeoffs in Modern Distributed Database System
 * Design*, 2012).
 */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { below, type ProtocolTypes, seededRandom } from '@dsys/core';
import { TheoremsError } from '../errors.ts';
import {
  Clients,
  type Settings,
  type Store,
  type StoreRequest,
  type StoreScenarioOptions,
  type StoreTrial,
  settingsOf,
} from './store-scenario.ts';

const OPTION_NAMES: OptionNames<ClassifyOptions> = {
  side: true,
  requests: true,
  delayMs: true,
  clientTimeoutMs: true,
  seed: true,
  maxSteps: true,
  hint: true,
};

/** Options of {@link classify}. */
export interface ClassifyOptions extends StoreScenarioOptions {
  /**
   * The nodes on one side of the partition.
   *
   * @defaultValue the last nodes, at most half of them
   */
  readonly side?: readonly string[];
  /**
   * Total number of requests that concurrent clients send without a partition. With fewer than the default, some
   * seeds miss stale reads.
   *
   * @defaultValue 400
   */
  readonly requests?: number;
  /**
   * Seed for the message delays during those requests.
   *
   * @defaultValue 0
   */
  readonly seed?: number;
}

/** The class of a store, with the supporting histories. */
export interface Classification {
  /** The CAP class. `P` means that the store is neither available during a partition nor linearizable. */
  readonly cap: 'AP' | 'CP' | 'P';
  /** The PACELC class, such as `PA/EL`. A dash means neither A nor C. */
  readonly pacelc: `P${'A' | 'C' | '–'}/E${'L' | 'C'}`;
  /** Mean read latency without a partition, over clients at all nodes, in virtual milliseconds. */
  readonly readMs: number;
  /** Mean write latency, measured in the same way. */
  readonly writeMs: number;
  /** The nodes on one side of the partition. */
  readonly side: readonly string[];
  /** The requests during the partition. A contradiction may include a later read that misses an acknowledged write. */
  readonly partitioned: StoreTrial;
  /** The concurrent requests without a partition. */
  readonly connected: StoreTrial;
}

/**
 * Measures a store's CAP and PACELC class. Simulated clients at each node read and write, and their history is checked
 * for linearizability.
 *
 * - Without a partition, the store is C if the history is linearizable, and otherwise L.
 * - During a partition, it is A if every request is answered. It is C only if both histories are linearizable, because
 *   CAP's consistency is a guarantee about every execution. The result is therefore never `PC/EL`.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @throws TheoremsError if the store does not work even without a partition.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { classify, type Store } from '@dsys/theorems';
 *
 * declare const store: Store<ProtocolTypes, string>;
 * console.log(classify(store, { delayMs: 25 }).pacelc);
 * ```
 */
export function classify<V extends ProtocolTypes, Op>(
  store: Store<V, Op>,
  options: ClassifyOptions = {},
): Classification {
  resolveOptions('classify', options, OPTION_NAMES);
  const settings = settingsOf(store, options);
  const { nodes } = store.system;
  const { side = nodes.slice(Math.ceil(nodes.length / 2)), requests = 400, seed = 0 } = options;
  if (!Array.isArray(side)) throw wrongType('side', 'a list of nodes', side);

  const cut = nodes.filter((id) => side.includes(id));
  if (cut.length !== side.length || cut.length === 0 || cut.length === nodes.length) {
    throw outOfRange('side', 'a non-empty proper subset of the nodes', side.join());
  }

  const places = nodes.filter((id) => store.system.workload!.acceptsClients?.(id) !== false);
  const far = places.filter((id) => cut.includes(id));
  const near = places.filter((id) => !cut.includes(id));
  if (far.length === 0 || near.length === 0) {
    throw outOfRange('side', 'chosen so that each side has a node that accepts clients', side.join());
  }
  if (typeof requests !== 'number') throw wrongType('requests', 'a number', requests);
  if (!Number.isSafeInteger(requests) || requests < 1 || requests > 100_000) {
    throw outOfRange('requests', 'an integer 1..100000', requests);
  }

  const clients = new Clients(store, settings, null);
  clients.requestAndWait('write', near[0]!); // This request lets the system elect a leader, if it needs one.
  const times = { write: 0, read: 0 };
  for (const f of ['write', 'read'] as const) {
    for (const node of places) times[f] += answered(clients.requestAndWait(f, node)).tookMs / places.length;
  }

  settle(clients, places, settings);

  clients.part(cut);
  for (const node of near) clients.requestAndWait('write', node);
  for (const node of far) clients.requestAndWait('read', node);
  for (const node of far) clients.requestAndWait('write', node);

  // An unanswered write may be visible on one side, and later not on the other.
  for (const part of [near, far, near]) for (const node of part) clients.requestAndWait('read', node);
  const { requests: under } = clients.trial();

  // A store that accepts writes on both sides but rejects reads reveals lost writes only after the partition heals.
  clients.part([]);
  clients.wait(settings.clientTimeoutMs);
  clients.requestAndWait('read', near[0]!);

  const partitioned = { ...clients.trial(), requests: under };

  const isAvailable = partitioned.requests.every(({ outcome }) => outcome === 'answered');
  const isOneCopy = partitioned.contradiction === null;
  if (isAvailable && isOneCopy) {
    throw new TheoremsError(
      'not-by-messages',
      'All nodes responded with the latest write although no message crossed the partition. The nodes must not share state.',
    );
  }

  const connected = overlapping(store, settings, places, { requests, seed });
  // The requests during the partition are sequential, so they miss violations that need concurrent requests.
  const isLinearizable = isOneCopy && connected.contradiction === null;
  const partition = isAvailable ? 'A' : isLinearizable ? 'C' : '–';
  return {
    cap: partition === '–' ? 'P' : `${partition}P`,
    pacelc: `P${partition}/E${connected.contradiction === null ? 'C' : 'L'}`,
    readMs: times.read,
    writeMs: times.write,
    side: cut,
    partitioned,
    connected,
  };
}

/** Waits until every node returns the latest write, so that only the partition can cause later stale reads. */
function settle<V extends ProtocolTypes, Op>(
  clients: Clients<V, Op>,
  places: readonly string[],
  { clientTimeoutMs }: Settings,
): void {
  const pauseMs = clientTimeoutMs / 10;
  clients.wait(pauseMs);
  const { value } = answered(clients.requestAndWait('write', places[0]!));
  for (const node of places) {
    let pauses = 10;
    while (answered(clients.requestAndWait('read', node)).value !== value) {
      if (pauses-- === 0) {
        throw new TheoremsError(
          'write-not-seen',
          `Even without a partition, a read at ${node} did not return the write within ${clientTimeoutMs} ms (option clientTimeoutMs).`,
        );
      }
      clients.wait(pauseMs);
    }
  }
  clients.forget();
}

/** Requires a response. A store that never responds would otherwise be classified as CP. */
function answered(request: StoreRequest): StoreRequest {
  if (request.outcome === 'answered') return request;
  throw unanswered(`the ${request.f} at ${request.node} has`);
}

const unanswered = (which: string): TheoremsError =>
  new TheoremsError(
    'unanswered',
    `Even without a partition, ${which} no response. If the store is merely slow, raise clientTimeoutMs or lower delayMs.`,
  );

/** Runs one closed-loop client per node while some messages are delayed. */
function overlapping<V extends ProtocolTypes, Op>(
  store: Store<V, Op>,
  settings: Settings,
  places: readonly string[],
  { requests, seed }: { readonly requests: number; readonly seed: number },
): StoreTrial {
  const random = seededRandom(seed);
  const clients = new Clients(store, settings, random);
  clients.requestAndWait('write', places[0]!);

  let left = requests;
  let open = 0;

  const runNextAction = (node: string): void => {
    if (left-- <= 0) return;
    open++;
    clients.ask(below(random, 4) === 0 ? 'write' : 'read', node, () => {
      open--;
      runNextAction(node);
    });
  };

  for (const node of places) runNextAction(node);
  clients.until(() => open === 0);
  const trial = clients.trial();

  // Unanswered requests cannot reveal a violation, so too many of them make the result meaningless.
  const silent = trial.requests.filter(({ outcome }) => outcome !== 'answered').length;
  if (trial.contradiction === null && silent > trial.requests.length / 10) {
    throw unanswered(`${silent} of ${trial.requests.length} requests have`);
  }
  return trial;
}
