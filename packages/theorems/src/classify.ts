/**
 * The letters of CAP and PACELC, measured. CAP asks about a partition alone; PACELC (Abadi, *Consistency Tradeoffs in Modern Distributed
 * Database System Design*, 2012) asks as well what a store does in all the time without one:
 *
 *     if there is a Partition:  A  every node answers      C  the history could be that of one copy
 *     Else:                     L  it answers sooner than  C  the history could be that of one copy
 *
 * Nobody is asked what the store promises. Clients beside each node write and read, and `@dsys/check` judges what they saw.
 */
import { outOfRange, wrongType } from '@dsys/codec';
import { below, seededRandom, type Vocabulary } from '@dsys/core';
import { acceptsClients } from './accepts-clients.js';
import { TheoremsError } from './errors.js';
import {
  Clients,
  type Settings,
  type Store,
  type StoreRequest,
  type StoreTrial,
  settingsOf,
  type TryStoreOptions,
} from './try-store.js';

/** How a store is measured. */
export interface ClassifyOptions extends TryStoreOptions {
  /** The nodes on one side of the partition. Default: the last ones, half of all at most. */
  readonly side?: readonly string[];
  /** Requests without a partition that overlap each other. Default 400: with fewer, a seed now and then shows no old value. */
  readonly requests?: number;
  /** For the messages that are late meanwhile. Default 0. */
  readonly seed?: number;
}

/** The letters, and what they rest on. */
export interface Classification {
  /** `P`: under a partition the store neither answers everywhere nor behaves as one copy. */
  readonly cap: 'AP' | 'CP' | 'P';
  /** As in *PA/EL*. A dash stands for neither. */
  readonly pacelc: `P${'A' | 'C' | '–'}/E${'L' | 'C'}`;
  /** Without a partition: how long a request takes on average, over clients beside all nodes, in ms of the world. */
  readonly readMs: number;
  readonly writeMs: number;
  /** The nodes on one side of the partition. */
  readonly side: readonly string[];
  /** The requests under the partition. A contradiction may end with a read after it, which misses a confirmed write. */
  readonly parted: StoreTrial;
  /** Requests that overlapped without a partition. */
  readonly whole: StoreTrial;
}

/** See the top of `classify.ts`. Throws `RangeError` or `TypeError` naming the option, and `TheoremsError`. */
export function classify<V extends Vocabulary, Op>(store: Store<V, Op>, options: ClassifyOptions = {}): Classification {
  const settings = settingsOf(store, options);
  const { nodes } = store.system;
  const { side = nodes.slice(Math.ceil(nodes.length / 2)), requests = 400, seed = 0 } = options;
  if (!Array.isArray(side)) throw wrongType('side', 'a list of nodes', side);
  const cut = nodes.filter((id) => side.includes(id));
  if (cut.length !== side.length || cut.length === 0 || cut.length === nodes.length)
    throw outOfRange('side', 'some of the nodes and not all', side.join());
  const places = nodes.filter((id) => acceptsClients(store.system.workload!, id));
  const far = places.filter((id) => cut.includes(id));
  const near = places.filter((id) => !cut.includes(id));
  if (far.length === 0 || near.length === 0)
    throw outOfRange('side', 'such that clients may ask a node on either side', side.join());
  if (typeof requests !== 'number') throw wrongType('requests', 'a number', requests);
  if (!Number.isSafeInteger(requests) || requests < 1 || requests > 100_000)
    throw outOfRange('requests', 'an integer 1..100000', requests);

  const clients = new Clients(store, settings, null);
  clients.askAndWait('write', near[0]!); // The system elects a leader if it needs one.
  const times = { write: 0, read: 0 };
  for (const f of ['write', 'read'] as const)
    for (const node of places) times[f] += answered(clients.askAndWait(f, node)).tookMs / places.length;
  settle(clients, places, settings);

  clients.part(cut);
  for (const node of near) clients.askAndWait('write', node);
  for (const node of far) clients.askAndWait('read', node);
  for (const node of far) clients.askAndWait('write', node);
  // A write without an answer may show on one side, and later not on the other.
  for (const part of [near, far, near]) for (const node of part) clients.askAndWait('read', node);
  const { requests: under } = clients.trial();
  // A store that takes writes on both sides and refuses reads shows only now which of the writes it has lost.
  clients.part([]);
  clients.wait(settings.patienceMs);
  clients.askAndWait('read', near[0]!);
  const parted = { ...clients.trial(), requests: under };

  const isAvailable = parted.requests.every(({ outcome }) => outcome === 'answered');
  const isOneCopy = parted.contradiction === null;
  if (isAvailable && isOneCopy)
    throw new TheoremsError(
      'not-by-messages',
      'All nodes answer, and each read shows the last write, though no message crossed: nodes share something else.',
    );
  const whole = overlapping(store, settings, places, { requests, seed });
  const partition = isAvailable ? 'A' : isOneCopy ? 'C' : '–';
  return {
    cap: partition === '–' ? 'P' : `${partition}P`,
    pacelc: `P${partition}/E${whole.contradiction === null ? 'C' : 'L'}`,
    readMs: times.read,
    writeMs: times.write,
    side: cut,
    parted,
    whole,
  };
}

/** Waits until every node gives the last write, so that only the partition can be the cause of old values after it. */
function settle<V extends Vocabulary, Op>(
  clients: Clients<V, Op>,
  places: readonly string[],
  { patienceMs }: Settings,
): void {
  const pauseMs = patienceMs / 10;
  clients.wait(pauseMs);
  const { value } = answered(clients.askAndWait('write', places[0]!));
  for (const node of places) {
    let pauses = 10;
    while (answered(clients.askAndWait('read', node)).value !== value) {
      if (pauses-- === 0)
        throw new TheoremsError(
          'write-not-seen',
          `With whole links a read beside ${node} does not show the write, also after ${patienceMs} ms (option patienceMs).`,
        );
      clients.wait(pauseMs);
    }
  }
  clients.forget();
}

/** A store that is silent on a good day would pass for one that gives up availability in a partition. */
function answered(request: StoreRequest): StoreRequest {
  if (request.outcome === 'answered') return request;
  throw unanswered(`the ${request.f} beside ${request.node} has`);
}

const unanswered = (which: string): TheoremsError =>
  new TheoremsError(
    'unanswered',
    `Also without a partition ${which} no answer: raise patienceMs, or lower delayMs, if the store is only slow.`,
  );

/** A client beside each node asks again as soon as it has its answer, while some messages are late. */
function overlapping<V extends Vocabulary, Op>(
  store: Store<V, Op>,
  settings: Settings,
  places: readonly string[],
  { requests, seed }: { readonly requests: number; readonly seed: number },
): StoreTrial {
  const random = seededRandom(seed);
  const clients = new Clients(store, settings, random);
  clients.askAndWait('write', places[0]!);
  let left = requests;
  let open = 0;
  const goOn = (node: string): void => {
    if (left-- <= 0) return;
    open++;
    clients.ask(below(random, 4) === 0 ? 'write' : 'read', node, () => {
      open--;
      goOn(node);
    });
  };
  for (const node of places) goOn(node);
  clients.until(() => open === 0);
  const trial = clients.trial();
  // Requests without an answer contradict nothing.
  const silent = trial.requests.filter(({ outcome }) => outcome !== 'answered').length;
  if (trial.contradiction === null && silent > trial.requests.length / 10)
    throw unanswered(`${silent} of ${trial.requests.length} requests have`);
  return trial;
}
