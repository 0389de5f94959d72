/** The demo's state and actions, as plain data and pure functions. */
import { abridged, percent } from '../kit/format.ts';
import { fieldsOf, integerIn, oneOf, readKey, unknownStep } from '../kit/read.ts';
import { filterOf, firstFalsePositive } from './filter.ts';
import { maxItems } from './max-items.ts';
import { nextWords } from './samples.ts';

/** A filter small enough to see every bit. */
export interface Shape {
  readonly layout: 'classic' | 'split-block';
  readonly bitCount: number;
  /** Bits a word; of split-block always 8. */
  readonly hashCount: number;
}

/** The reader's question to the calculator. */
export interface Requirements {
  readonly expected: number;
  readonly falsePositiveRate: number;
  readonly layout: 'auto' | 'classic' | 'split-block';
}

export interface State {
  readonly shape: Shape;
  /** The words that were added, in order. */
  readonly words: readonly string[];
  /** The most recently queried word. */
  readonly asked: string | null;
  readonly wish: Requirements;
  /** The seed of the trials. */
  readonly seed: number;
}

export interface Options {
  readonly shape: Shape;
  readonly words: readonly string[];
}

export type Action =
  | { readonly type: 'add'; readonly word: string }
  /** Adds the given number of bundled words. */
  | { readonly type: 'more'; readonly count: number }
  | { readonly type: 'ask'; readonly word: string }
  /** Queries the first word that is a false positive. */
  | { readonly type: 'hunt' }
  | { readonly type: 'shape'; readonly shape: Shape }
  | { readonly type: 'wish'; readonly wish: Requirements }
  | { readonly type: 'seed'; readonly seed: number };

export const BIT_COUNTS: readonly number[] = [256, 512, 1024];
export const HASH_COUNTS: readonly number[] = [1, 2, 3, 4, 5, 6, 8, 10, 12];
export const RATES: readonly number[] = [0.1, 0.05, 0.02, 0.01, 0.001, 0.0001];
export const LAYOUTS: readonly Shape['layout'][] = ['classic', 'split-block'];
export const LAYOUT_CHOICES: readonly Requirements['layout'][] = ['auto', 'classic', 'split-block'];
export const MAX_WORDS = 400;
export const MAX_SEED = 9_999;

export const DEFAULTS: Options = {
  shape: { layout: 'classic', bitCount: 256, hashCount: 4 },
  words: ['raft', 'paxos', 'gossip'],
};

const DEFAULT_REQUIREMENTS: Requirements = { expected: 1_000_000, falsePositiveRate: 0.01, layout: 'auto' };

export const start = ({ shape, words }: Options): State => ({
  shape,
  words,
  asked: null,
  wish: DEFAULT_REQUIREMENTS,
  seed: 1,
});

/** The state after `action`. Throws `RangeError` with a sentence when it can't be done. */
export function step(state: State, action: Action): State {
  switch (action.type) {
    case 'add':
      if (state.words.includes(action.word)) throw new RangeError(`“${abridged(action.word)}” was already added.`);
      return grown(state, [action.word]);
    case 'more':
      return grown(state, nextWords(state.words, action.count));
    case 'ask':
      return { ...state, asked: action.word };
    case 'hunt': {
      const found = firstFalsePositive(filterOf(state.shape, state.words), state.words);
      if (found === undefined)
        throw new RangeError(
          'None of 10,000 other words is a false positive. Add more words, or make the filter smaller.',
        );
      return { ...state, asked: found };
    }
    case 'shape':
      return { ...state, shape: action.shape };
    case 'wish':
      return { ...state, wish: action.wish };
    case 'seed':
      return { ...state, seed: action.seed };
  }
}

function grown(state: State, words: readonly string[]): State {
  if (state.words.length + words.length > MAX_WORDS)
    throw new RangeError(`This demo holds at most ${MAX_WORDS} words.`);
  return { ...state, words: [...state.words, ...words], asked: null };
}

/** An action from a link. Throws `RangeError` on anything else. */
export function readAction(value: unknown): Action {
  const { type, word, count, shape, wish, seed } = fieldsOf(value);
  switch (type) {
    case 'add':
    case 'ask':
      return { type, word: readKey(word) };
    case 'more':
      return { type, count: integerIn('The number of words', count, 1, 100) };
    case 'hunt':
      return { type };
    case 'shape':
      return { type, shape: readShape(shape) };
    case 'wish':
      return { type, wish: readRequirements(wish) };
    case 'seed':
      return { type, seed: integerIn('A seed', seed, 1, MAX_SEED) };
    default:
      throw unknownStep(type);
  }
}

/** Options from a link. Throws `RangeError` on anything else. */
export function readOptions(value: unknown): Options {
  const { shape, words } = fieldsOf(value);
  if (!Array.isArray(words) || words.length > 20 || new Set(words).size !== words.length)
    throw new RangeError('This link must name at most 20 different words.');
  return { shape: readShape(shape), words: words.map(readKey) };
}

function readShape(value: unknown): Shape {
  const { layout, bitCount, hashCount } = fieldsOf(value);
  const shape = {
    layout: oneOf('A layout', layout, LAYOUTS),
    bitCount: oneOf('The number of bits', bitCount, BIT_COUNTS),
    hashCount: oneOf('The number of bits per word', hashCount, HASH_COUNTS),
  };
  if (shape.layout === 'split-block' && shape.hashCount !== 8)
    throw new RangeError('A word of a split-block filter sets 8 bits, one in each word of its block.');
  return shape;
}

function readRequirements(value: unknown): Requirements {
  const { expected, falsePositiveRate, layout } = fieldsOf(value);
  const target = {
    falsePositiveRate: oneOf('The rate', falsePositiveRate, RATES),
    layout: oneOf('The layout', layout, LAYOUT_CHOICES),
  };
  const what = `At ${percent(target.falsePositiveRate)} with the layout “${target.layout}”, the number of items`;
  return { expected: integerIn(what, expected, 1, maxItems(target)), ...target };
}
