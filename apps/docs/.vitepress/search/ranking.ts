/**
 * Orders search results. If the query is the name of a symbol, an option or a code, its entry comes first.
 *
 * Any other query is a question, some of whose words the answer may lack. Each word counts by its importance, and by how
 * prominent it is in a section. A word's contribution is bounded, so a section that has all the words usually beats one
 * that has the topic in its heading but lacks the verb.
 */
import type MiniSearch from 'minisearch';
import type { SearchOptions } from 'minisearch';
import { type Hit, namedBy } from './names.ts';
import { synonymsOf } from './synonyms.ts';
import { isStopWord, isVague, partsOf, stemOf, wordsOf } from './terms.ts';

/** A word of the query. */
interface Word {
  readonly importance: number;
  readonly hits: Hit[];
  /** Returns how prominent the word is in a section, from 0 to 1. */
  prominenceIn(id: string): number;
}

/** The prominence of a word that is only in this field. In the text, it also depends on the word's frequency. */
const PROMINENCE = { title: 0.8, titles: 0.65, summary: 0.45, text: 0.55 };
/** The factor for a completed or corrected word. */
const INEXACT = 0.5;
/** The factor for a synonym of the word. */
const SYNONYM = 0.75;
/** The factor for each better result with the same title, and again if it is a copy, so that the first results differ. */
const REPEATED = 0.85;
/** The factor for a word such as "get". */
const VAGUE = 0.35;
/** The prominence of a word that is only in the first sentence of the section's guide or package. */
const TOPICAL = 0.35;
/** The prominence from which a section counts as having the word, as opposed to mentioning it in passing. */
const COVERED = 0.35;
const MAX_WORDS = 16;

/** The weight of a section, by the first pattern that its URL matches. */
const WEIGHTS: readonly [RegExp, number][] = [
  [/^\/guide\/(benchmarks|formats|testing|upgrading)/, 0.75], // Their headings name topics that other guides explain.
  [/^\/guide\/\w+-(nodes?|operations)\./, 0.8], // They repeat the tasks of the main guides for rarer kinds of cluster.
  [/^\/guide\/(glossary|health-codes|troubleshooting)/, 0.92],
  [/^\/guide\//, 1],
  [/^\/reference\/[^/]+\/#/, 0.8],
  [/^\/reference\/cli\//, 0.78],
  [/#(field|type|code)-/, 0.55],
  [/^\/reference\/(core(?!\/service)|codec|chaos|check|generals|theorems|wal)\//, 0.6], // Few programs import them.
  [/^\/reference\/[^/]+\/((service|pool)\/)?(classes|functions|interfaces|variables)\//, 0.78],
  [/^\/source\//, 0.5],
  [/^\/(course|demos)\//, 0.55],
  [/^/, 0.62],
];
/** The factor for the page of a main class or function. */
const MAIN_EXPORT = 1.25;
/** The entry points for other programs' formats and placements. They repeat the methods of the main classes. */
const COMPATIBILITY_PAGE =
  /^\/reference\/\w+\/(compat|datasketches|guava|hash4j|npm-bloom-filters|parquet|postgres|redis|redisbloom)\//;
/** The factor for their pages. */
const COMPATIBILITY = 0.7;

/** Returns the sections that match a query, best first. */
export function rank(index: MiniSearch, typed: string): Hit[] {
  const query = typed.trim().replace(/^['"`]|['"`]$|\(\)$/g, '');
  const texts = wordsOf(query.replace(/\b\w+n['’]t\b/gi, 'not'))
    .filter((text) => !isStopWord(text))
    .slice(0, MAX_WORDS);
  // A bare term asks for exactly that term.
  const synonyms = texts.map((text) => (texts.length > 1 ? synonymsOf(text) : []));
  const words = texts.map((text, i) =>
    withSynonyms(
      lookUp(index, text, i === texts.length - 1),
      synonyms[i]!.map((synonym) => lookUp(index, synonym, false)),
    ),
  );

  const hits = new Map<string, Hit>();
  for (const hit of words.flatMap((word) => word.hits)) {
    hits.set(hit.id, { ...hit, match: { ...hits.get(hit.id)?.match, ...hit.match } });
  }

  const stems = new Set([...texts, ...texts.flatMap(partsOf), ...synonyms.flat()].map(stemOf));
  for (const hit of hits.values()) {
    hit.score = relevance(hit, words, stems);
    if (hit.id.startsWith('/guide/')) hit.score *= explanationBonus(hit, texts);
  }

  const sorted = [...hits.values()].sort(byScore);
  const named = namedBy(query, sorted);
  return [...named, ...varied(sorted.filter((hit) => !named.includes(hit)))];
}

const byScore = (a: Hit, b: Hit): number => b.score - a.score || a.id.length - b.id.length;

/** Returns the guide or package of a section. */
const topicOf = (id: string): string | undefined => id.split(/[/#]/, 3)[2];
const INTRODUCTION = /^\/(guide\/|reference\/[^/]+\/#)/;

function lookUp(index: MiniSearch, text: string, isLast: boolean): Word {
  const stem = stemOf(text);

  const find = (options: SearchOptions): Hit[] =>
    index.search(stem, {
      tokenize: (term) => [term],
      processTerm: (term) => term,
      prefix: isLast || stem.length > 4, // The last word may be incomplete.
      fuzzy: false,
      bm25: { k: 1.2, b: 0.6, d: 0 }, // Without a minimum score `d`, one mention in a long section counts little.
      ...options,
    }) as Hit[];

  // Only unknown words are corrected. One edit turns a short word into a different one, such as "crdt" into "crt".
  const fuzzy = text.length >= 6 && find({}).length === 0 && (text.length < 9 ? 1 : 2);
  const hits = find({ fuzzy });

  // Each field that has the word closes a part of the gap to 1.
  const prominence = new Map<string, number>();
  for (const [field, most] of Object.entries(PROMINENCE)) {
    const found = find({ fuzzy, fields: [field] });
    const best = found.find(({ terms }) => terms.includes(stem)) ?? found[0];
    for (const { id, score, terms } of found) {
      const frequency = field === 'text' ? Math.min(1, score / best!.score) ** 0.7 : 1;
      const added = most * frequency * (terms.includes(stem) ? 1 : INEXACT);
      prominence.set(id, 1 - (1 - (prominence.get(id) ?? 0)) * (1 - added));
    }
  }

  const introductions = hits.filter(
    ({ titles, match }) => titles.length === 0 && Object.hasOwn(match, stem) && match[stem]!.includes('summary'),
  );
  const topics = new Set(introductions.filter(({ id }) => INTRODUCTION.test(id)).map(({ id }) => topicOf(id)));
  const prominenceIn = (id: string): number => Math.max(prominence.get(id) ?? 0, topics.has(topicOf(id)) ? TOPICAL : 0);

  const exact = hits.filter(({ terms }) => terms.includes(stem));
  const importance = importanceOf(exact.length > 0 ? exact : hits, index.documentCount);
  return { hits, prominenceIn, importance: isVague(text) ? importance * VAGUE : importance };
}

/** Lets a section that has only a synonym count as having the word. */
function withSynonyms(word: Word, synonyms: readonly Word[]): Word {
  return {
    importance: word.importance || (synonyms[0]?.importance ?? 0),
    hits: [word, ...synonyms].flatMap(({ hits }) => hits),
    prominenceIn: (id) => Math.max(word.prominenceIn(id), ...synonyms.map((each) => SYNONYM * each.prominenceIn(id))),
  };
}

/** A word matters if it is rare, and if headings use it, which distinguishes a subject from an unusual verb. */
function importanceOf(hits: readonly Hit[], sectionCount: number): number {
  if (hits.length === 0) return 0;
  const inHeadings = hits.filter(({ match }) =>
    Object.values(match)
      .flat()
      .some((field) => field.startsWith('title')),
  );
  // The constant keeps a word that the site hardly uses from outweighing all others.
  const rarity = Math.log(1 + sectionCount / (hits.length + 60));
  return rarity * (1 + (0.6 * inHeadings.length) / hits.length);
}

function relevance({ id, title, isMain }: Hit, words: readonly Word[], stems: ReadonlySet<string>): number {
  const sum = (share: (word: Word) => number): number =>
    words.reduce((total, word) => total + word.importance * share(word), 0);
  const strength = sum((word) => word.prominenceIn(id));
  const coverage = sum((word) => Math.min(1, word.prominenceIn(id) / COVERED) ** 0.5) / sum(() => 1);
  const [, weight] = WEIGHTS.find(([pattern]) => pattern.test(id))!;
  const titleBonus = 1 + 0.25 * coverage * shareAsked(title, stems);
  const compatibility = COMPATIBILITY_PAGE.test(id) ? COMPATIBILITY : 1;
  return strength * coverage * titleBonus * weight * compatibility * (isMain ? MAIN_EXPORT : 1);
}

/** A bare term asks for a guide's explanation, above all for the section with exactly that title. */
function explanationBonus({ title }: Hit, texts: readonly string[]): number {
  if (subjectOf(wordsOf(title)) === subjectOf(texts)) return 1.4;
  return texts.flatMap(partsOf).filter((text) => !isVague(text)).length === 1 ? 1.2 : 1;
}

/** Returns the stems of the words that matter, so that "how do I install it" equals "Installing". */
const subjectOf = (texts: readonly string[]): string =>
  texts
    .filter((text) => !isStopWord(text) && !isVague(text))
    .map(stemOf)
    .join();

/** Returns the share of a title's words that the query has. */
function shareAsked(title: string, stems: ReadonlySet<string>): number {
  const parts = wordsOf(title)
    .flatMap(partsOf)
    .filter((part) => !isStopWord(part));
  return parts.filter((part) => stems.has(stemOf(part))).length / Math.max(1, parts.length);
}

/** Drops the copies that inheritance makes within a package, and demotes similar hits. `hits` must be sorted. */
function varied(hits: Hit[]): Hit[] {
  const counts = new Map<string, number>();

  const countEarlier = (key: string): number => {
    const earlier = counts.get(key) ?? 0;
    counts.set(key, earlier + 1);
    return earlier;
  };

  return hits
    .filter(({ id, digest }) => countEarlier(`${topicOf(id)} ${digest}`) === 0)
    .map((hit) => {
      const repeats = countEarlier(hit.title) + countEarlier(hit.digest);
      return { ...hit, score: hit.score * REPEATED ** repeats };
    })
    .sort(byScore);
}
