/**
 * A run is plain data: the demo, its options and the actions. A link encodes a run and replays its actions, and tests
 * use the same JSON as a fixture.
 */
import { type History, START } from './history.ts';

/** A demo definition: pure functions over plain data, and parsers for untrusted links. */
export interface Demo<Options, Action, State> {
  readonly name: string;
  /** Incremented when the meaning of existing links would change. */
  readonly version: number;
  readonly defaults: Options;
  start(options: Options): State;
  /** The state after `action`. Throws `RangeError` with a sentence when it can't be done. */
  step(state: State, action: Action): State;
  /** The action's name in the history: a word or two. */
  label(action: Action): string;
  /** One sentence that describes the last event in the paper's terms. */
  narrate(before: State, action: Action, after: State): string;
  /** The sentence that is shown before anything was done. */
  intro(state: State): string;
  readonly goals: readonly Goal<Action, State>[];
  /** Equal states have equal digests, in every process: a page and a test can compare what they got. */
  digest(state: State): string;
  /**
   * Whether links store the digest. Set it if the demo runs a protocol: after a change to that, every action of a link
   * may still apply, but lead to another state.
   */
  readonly hasDigestInLink?: boolean;
  /** Both validate untrusted input, and throw `RangeError` or `TypeError` if it is invalid. */
  readOptions(value: unknown): Options;
  readAction(value: unknown): Action;
}

/** A goal for the user to reach. */
export interface Goal<Action, State> {
  readonly id: string;
  /** An imperative sentence. */
  readonly title: string;
  /** A hint for users who are stuck. */
  readonly hint: string;
  /** A solution that the user can play. */
  readonly solution?: () => { readonly options: unknown; readonly actions: readonly Action[] };
  /** Whether this step does what the title says. `test/goals.test.ts` needs a run that does, and a near miss. */
  reachedBy(before: State, action: Action, after: State): boolean;
  /** For a goal that is not always reachable: explains why a plausible attempt failed. Null for other steps. */
  explainFailure?(before: State, action: Action, after: State): string | null;
}

/** Everything a link holds. `steps` are `[action]`, or `[action, parent]` when a step does not follow the one before it. */
export interface Run<Options, Action> {
  readonly demo: string;
  readonly version: number;
  readonly options: Options;
  readonly history: History<Action>;
  /** IDs of the goals that were reached in earlier runs, which the history no longer shows. */
  readonly earlierGoals?: readonly string[];
  /** The steps of loaded solutions that the reader has not played yet. They reach no goal. */
  readonly unplayed?: readonly number[];
  /** Digest of the state that the link showed when it was made. */
  readonly digest?: string;
}

interface RunJson {
  readonly d: string;
  readonly v: number;
  readonly o: unknown;
  readonly s: readonly (readonly [unknown] | readonly [unknown, number])[];
  readonly at?: number;
  readonly g?: readonly string[];
  readonly u?: readonly number[];
  readonly h?: string;
}

/** Maximum history length, because links are untrusted. */
export const MAX_STEPS = 400;
/** Maximum link length. It fits a few Redis blobs, and the address bar of every browser. */
export const MAX_LINK_LENGTH = 500_000;

/** Encodes a run as base64url JSON, which survives chat and email. */
export function encodeRun(run: Run<unknown, unknown>): string {
  const { steps, at } = run.history;
  const json: RunJson = {
    d: run.demo,
    v: run.version,
    o: run.options,
    s: steps.map(({ action, parent }, i) => (parent === i - 1 ? [action] : [action, parent])),
    ...(at === steps.length - 1 ? {} : { at }),
    ...(run.earlierGoals?.length ? { g: run.earlierGoals } : {}),
    ...(run.unplayed?.length ? { u: run.unplayed } : {}),
    ...(run.digest === undefined ? {} : { h: run.digest }),
  };
  const bytes = new TextEncoder().encode(JSON.stringify(json));
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replace(/=+$/, '');
}

/** Decodes a link. Throws `RangeError` with a message for the user if the text is not a run of this demo. */
export function decodeRun<O, A>(
  text: string,
  demo: Pick<Demo<O, A, never>, 'name' | 'version' | 'readOptions' | 'readAction'>,
): Run<O, A> {
  const json = parse(text);
  if (json.d !== demo.name) throw new RangeError(`This link belongs to another demo (“${String(json.d)}”).`);
  if (json.v !== demo.version)
    throw new RangeError(
      `This link was made by version ${String(json.v)} of the demo; this is version ${demo.version}.`,
    );
  if (!Array.isArray(json.s) || json.s.length > MAX_STEPS)
    throw new RangeError(`A run has at most ${MAX_STEPS} steps.`);
  const steps = json.s.map((entry: unknown, i) => {
    if (!Array.isArray(entry)) throw new RangeError(`Step ${i + 1} of this link is not a step.`);
    const parent: unknown = entry[1] ?? i - 1;
    if (!isStep(parent, i)) throw new RangeError(`Step ${i + 1} of this link follows a step that is not before it.`);
    return { action: demo.readAction(entry[0]), parent };
  });
  const at: unknown = json.at ?? steps.length - 1;
  if (!isStep(at, steps.length)) throw new RangeError('This link points at a step that it does not hold.');
  if (json.h !== undefined && typeof json.h !== 'string')
    throw new RangeError('The digest of this link is not a text.');
  if (json.u !== undefined && !(Array.isArray(json.u) && json.u.every((step) => isStep(step, steps.length))))
    throw new RangeError('The unplayed steps of this link are not steps that it holds.');
  const run = {
    demo: demo.name,
    version: demo.version,
    options: demo.readOptions(json.o),
    history: { steps, at },
    ...(json.u !== undefined && { unplayed: json.u }),
    ...(json.h !== undefined && { digest: json.h }),
  };
  if (json.g === undefined) return run;
  if (!Array.isArray(json.g) || json.g.some((id) => typeof id !== 'string'))
    throw new RangeError('The reached goals of this link are not a list of names.');
  return { ...run, earlierGoals: json.g };
}

function parse(text: string): RunJson {
  if (text.length > MAX_LINK_LENGTH) throw new RangeError('This link is too long to be a run.');
  try {
    const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
    const json: unknown = JSON.parse(
      new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.from(binary, (c) => c.charCodeAt(0))),
    );
    if (typeof json === 'object' && json !== null) return json as RunJson;
  } catch {
    // Reported below with a user-facing message.
  }
  throw new RangeError('This link is damaged: the text after “#run=” cannot be decoded.');
}

const isStep = (value: unknown, end: number): value is number =>
  Number.isInteger(value) && (value as number) >= START && (value as number) < end;
