/** The state of the demo: one network, and what each setting that was measured costs and gives in it. */
import { quorumStore, raftStore } from '@dsys/examples/testing/classify/stores.js';
import { classify, runStoreScenario, type StoreStep, type StoreTrial } from '@dsys/theorems';
import { fieldsOf, integerIn, oneOf, unknownStep } from '../kit/read.ts';

/** The settings, in the order in which they are measured. */
export const SETTINGS = {
  '1-1': { name: 'R = 1, W = 1', store: () => quorumStore({ r: 1, w: 1 }) },
  '1-2': { name: 'R = 1, W = 2', store: () => quorumStore({ r: 1, w: 2 }) },
  '1-3': { name: 'R = 1, W = 3', store: () => quorumStore({ r: 1, w: 3 }) },
  '2-1': { name: 'R = 2, W = 1', store: () => quorumStore({ r: 2, w: 1 }) },
  '2-2': { name: 'R = 2, W = 2', store: () => quorumStore({ r: 2, w: 2 }) },
  linearizable: { name: 'linearizable', store: () => quorumStore({ rule: 'linearizable' }) },
  raft: { name: 'Raft', store: raftStore },
} as const;
export type Setting = keyof typeof SETTINGS;
export const ORDER: readonly Setting[] = Object.keys(SETTINGS) as Setting[];

export interface Network {
  /** The time of a message from one node to another. */
  readonly delayMs: number;
  /** How long after a write somebody reads elsewhere. */
  readonly afterMs: number;
}

/** Averages over all nodes. */
export interface Point {
  readonly readMs: number;
  readonly writeMs: number;
  /** The share of reads that miss the write before them, 0..1. */
  readonly old: number;
  readonly letters: string;
}

export interface State extends Network {
  readonly points: Readonly<Partial<Record<Setting, Point>>>;
}

export type Action =
  | { readonly type: 'measure'; readonly setting: Setting }
  /** Repeats all measurements on this network. */
  | ({ readonly type: 'network' } & Network);

export const start = ({ delayMs, afterMs }: Network): State => ({ delayMs, afterMs, points: {} });

export function step(state: State, action: Action): State {
  if (action.type === 'measure')
    return { ...state, points: { ...state.points, [action.setting]: measure(action.setting, state) } };
  const network = { delayMs: action.delayMs, afterMs: action.afterMs };
  const points = Object.keys(state.points).map((setting) => [setting, measure(setting as Setting, network)]);
  return { ...network, points: Object.fromEntries(points) as State['points'] };
}

/** A request on average, where there are three reads for each write. */
export const requestMs = ({ readMs, writeMs }: Point): number => (3 * readMs + writeMs) / 4;

/**
 * Returns the class, and a note if not all requests are fast. `classify` reports EL for every store that is not
 * linearizable, however slow it is. A request is fast if it takes less than a round trip.
 */
export function labelOf({ letters, readMs, writeMs }: Point, { delayMs }: Network): { letters: string; note: string } {
  const [hasFastReads, hasFastWrites] = [readMs < 2 * delayMs, writeMs < 2 * delayMs];
  if (!letters.endsWith('EL') || (hasFastReads && hasFastWrites)) return { letters, note: '' };
  if (!hasFastReads && !hasFastWrites) return { letters, note: 'but slow' };
  return { letters, note: hasFastReads ? 'reads only' : 'writes only' };
}

export const nextSetting = ({ points }: State): Setting | null => ORDER.find((setting) => !(setting in points)) ?? null;

export const PAIRS = 60;
const NODES = ['n1', 'n2', 'n3'] as const;

/** Pairs of a write at one node and a read at another, on a network that delays one message in three. */
export function stepsOf({ afterMs, delayMs }: Network): StoreStep[] {
  // The first write has a leader elected, where there is one, and is not counted.
  const steps: StoreStep[] = [{ write: 'n1' }];
  for (let i = 0; i < PAIRS; i++) {
    const reader = NODES[(i + 1 + (Math.floor(i / 3) % 2)) % 3]!;
    steps.push({ write: NODES[i % 3]! }, { waitMs: afterMs }, { read: reader }, { waitMs: 10 * delayMs });
  }
  return steps;
}

function measure(setting: Setting, network: Network): Point {
  const steps = stepsOf(network);
  const options = { delayMs: network.delayMs, seed: 1 };
  const { requests } =
    setting === 'raft'
      ? runStoreScenario(raftStore(), steps, options)
      : runStoreScenario(SETTINGS[setting].store(), steps, options);
  return { ...statisticsOf(requests.slice(1)), letters: lettersOf(setting) };
}

export function statisticsOf(requests: StoreTrial['requests']): Omit<Point, 'letters'> {
  const meanOf = (f: 'read' | 'write'): number => {
    const took = requests.filter((request) => request.f === f).map(({ tookMs }) => tookMs);
    return took.reduce((sum, ms) => sum + ms, 0) / took.length;
  };
  const reads = requests.flatMap((request, i) => (request.f === 'read' ? [[request, requests[i - 1]!] as const] : []));
  const old = reads.filter(([read, write]) => read.value !== write.value).length / reads.length;
  return { readMs: meanOf('read'), writeMs: meanOf('write'), old };
}

const LETTERS = new Map<Setting, string>();

/** They don't depend on the network, and are found once. */
function lettersOf(setting: Setting): string {
  const known = LETTERS.get(setting);
  if (known !== undefined) return known;
  const { pacelc } = setting === 'raft' ? classify(raftStore()) : classify(SETTINGS[setting].store());
  LETTERS.set(setting, pacelc);
  return pacelc;
}

export function readNetwork(value: unknown): Network {
  const { delayMs, afterMs } = fieldsOf(value);
  return { delayMs: integerIn('A delay', delayMs, 1, 200), afterMs: integerIn('A wait', afterMs, 0, 5_000) };
}

export function readAction(value: unknown): Action {
  const { type, setting } = fieldsOf(value);
  if (type === 'measure') return { type, setting: oneOf('A setting', setting as Setting, ORDER) };
  if (type === 'network') return { type, ...readNetwork(value) };
  throw unknownStep(type);
}
