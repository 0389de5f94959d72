/** The Bloom filter demo definition: actions, narration and goals. */
import { planBloomFilter } from '@dsys/bloom';
import { xxh64 } from '@dsys/hash';
import { digestOf } from '../kit/digest.ts';
import { abridged, bytes, counted, number, percent, plural, quoted } from '../kit/format.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { answerOf, bitsOf, bitsOfWord, filterOf, settersOf } from './filter.ts';
import {
  type Action,
  DEFAULTS,
  type Options,
  readAction,
  readOptions,
  type Shape,
  type State,
  start,
  step,
} from './state.ts';

export type BloomDemo = Demo<Options, Action, State>;
export type BloomRun = RunInPage<Options, Action, State>;

export const bloomDemo: BloomDemo = {
  name: 'bloom',
  version: 1,
  defaults: DEFAULTS,
  start,
  step,
  label,
  narrate,
  intro: ({ shape, words }) =>
    `${counted(words.length, 'word')} ${plural(words.length, 'has', 'have')} set ${counted(bitsOf(filterOf(shape, words)).length, 'bit')} of ${number(shape.bitCount)}. The words themselves are nowhere in the filter.`,
  goals: goals(),
  digest,
  readOptions,
  readAction,
};

function label(action: Action): string {
  switch (action.type) {
    case 'add':
      return `+ ${action.word}`;
    case 'more':
      return `+ ${counted(action.count, 'word')}`;
    case 'ask':
      return `${action.word}?`;
    case 'hunt':
      return 'a false positive?';
    case 'shape':
      return `${action.shape.bitCount} × ${action.shape.hashCount}`;
    case 'wish':
      return 'sizing';
    case 'seed':
      return `seed ${action.seed}`;
  }
}

function narrate(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'add':
      return describeAdded(before, action.word);
    case 'more':
      return `${counted(action.count, 'word')} more: ${describeFill(after)}`;
    case 'ask':
    case 'hunt':
      return describeAnswer(after);
    case 'shape':
      return `The same ${counted(after.words.length, 'word')}, ${nameOf(after.shape)}: ${describeFill(after)}`;
    case 'wish': {
      const plan = planBloomFilter(after.wish);
      return `${counted(after.wish.expected, 'item')} at ${percent(after.wish.falsePositiveRate)} ${plural(after.wish.expected, 'takes', 'take')} ${plan.bitsPerItem.toFixed(2)} bits each, ${bytes(plan.bitCount / 8)} in all, as ${plan.layout}. The length of the items does not matter.`;
    }
    case 'seed':
      return `The trials use new keys (seed ${after.seed}). The expected rate is unchanged.`;
  }
}

const allOf = ({ length }: readonly number[]): string => plural(length, 'its bit', `all ${length} of its bits`);

function describeAdded({ shape, words }: State, word: string): string {
  const set = new Set(bitsOf(filterOf(shape, words)));
  const bits = bitsOfWord(shape, word);
  const fresh = bits.filter((bit) => !set.has(bit)).length;
  if (fresh === 0)
    return `“${abridged(word)}” set no new bit: other words had set ${allOf(bits)}, so it was a false positive before it was added.`;
  const shared = bits.length - fresh;
  return `“${abridged(word)}” set ${counted(fresh, 'bit')}${shared === 0 ? '' : `; ${shared} more of its bits had been set by others`}. ${number(set.size + fresh)} of ${number(shape.bitCount)} are set.`;
}

const describeFill = ({ shape, words }: State): string => {
  const filter = filterOf(shape, words);
  return `${number(bitsOf(filter).length)} of ${number(shape.bitCount)} bits are set, and the false positive rate is ${percent(filter.estimateFalsePositiveRate())}.`;
};

function describeAnswer({ shape, words, asked }: State): string {
  const answer = answerOf(shape, words, asked!);
  const { word, bits, unset } = answer;
  if (!answer.has) {
    const which = unset.length === bits.length ? allOf(bits) : `${unset.length} of its ${bits.length} bits`;
    return `“${abridged(word)}” was certainly never added: ${which} ${plural(unset.length, 'is', 'are')} unset.`;
  }
  const allSet = `${allOf(bits)} ${plural(bits.length, 'is', 'are')} set`;
  if (answer.added) return `The filter reports “${abridged(word)}”: ${allSet}. And it was added.`;
  const setters = settersOf(shape, words);
  const others = [...new Set(bits.flatMap((bit) => setters[bit]![0]!))].map((i) => words[i]!);
  return `A false positive: “${abridged(word)}” was never added, but ${allSet}, by ${quoted(others)}.`;
}

/** `classic, 256 bits, 4 a word`. */
export const nameOf = ({ layout, bitCount, hashCount }: Shape): string =>
  `${layout}, ${number(bitCount)} bits, ${hashCount} per word`;

function goals(): Goal<Action, State>[] {
  const rate = ({ shape, words }: State): number => filterOf(shape, words).estimateFalsePositiveRate();
  return [
    {
      id: 'false-positive',
      title: 'Find a false positive.',
      hint: 'Add words until half of the bits are set, then look up other words. “Find a false positive” tries 10,000.',
      reachedBy: (_before, action, { shape, words, asked }) => {
        if ((action.type !== 'ask' && action.type !== 'hunt') || asked === null) return false;
        const { has, added } = answerOf(shape, words, asked);
        return has && !added;
      },
    },
    {
      id: 'nothing-new',
      title: 'Add a word that sets no new bit.',
      hint: 'Find a false positive, then add it.',
      reachedBy: ({ shape, words }, action) => action.type === 'add' && answerOf(shape, words, action.word).has,
    },
    {
      id: 'useless',
      title: 'Fill a filter until its false positive rate exceeds 50 %.',
      hint: 'Use few bits, many words, and many hash functions.',
      reachedBy: (_before, _action, after) => rate(after) > 0.5,
    },
    {
      id: 'hash-count',
      title: 'Store at least 40 words in 512 bits with a false positive rate below 0.4 %.',
      hint: 'The optimal number of hash functions is about 0.7 times the bits per word. More of them fill the filter, and fewer test too few bits.',
      reachedBy: (_before, _action, after) =>
        after.shape.bitCount === 512 && after.words.length >= 40 && rate(after) < 0.004,
    },
    {
      id: 'megabytes',
      title: 'Plan a filter for 10 million items that fits into 15 MB with a false positive rate of at most 1 %.',
      hint: 'The classic layout needs fewer bits than split-block, but more memory accesses.',
      reachedBy: (_before, action, { wish }) =>
        action.type === 'wish' &&
        wish.expected >= 10_000_000 &&
        wish.falsePositiveRate <= 0.01 &&
        planBloomFilter(wish).bitCount <= 8 * 15_000_000,
    },
  ];
}

/** A hash of the filter's stored bytes and of what else is shown. */
export function digest({ shape, words, asked, wish, seed }: State): string {
  const stored = xxh64(filterOf(shape, words).toBytes()).toString(16).padStart(16, '0');
  return digestOf([stored, asked, wish, seed]);
}
