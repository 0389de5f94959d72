/**
 * Converts an event of Jepsen's `history.edn` to JSON. EDN is specified at https://github.com/edn-format/edn.
 *
 *     {:type :invoke, :f :cas, :value [3 4], :process 1}
 */
import { HistoryError } from '@dsys/check';

/** The parser's output when keywords, symbols and characters are read as strings. */
type Edn =
  | null
  | boolean
  | number
  | bigint
  | string
  | Date
  | Edn[]
  | EdnMap
  | { list: Edn[] }
  | { set: Edn[] }
  | { tag: string; val: Edn };
interface EdnMap {
  map: [Edn, Edn][];
}

/** `parseEDNString` from `edn-data`. Callers pass it, because the CLI bundles this workspace but no third-party code. */
export type ParseEdn = (
  text: string,
  options: { keywordAs: 'string'; symbolAs: 'string'; charAs: 'string' },
) => unknown;

const FIELDS: readonly string[] = ['process', 'type', 'f', 'key', 'value', 'time'];
/** Values are converted recursively. `parseEvent` has the same limit. */
export const MAX_DEPTH = 1_000;

/** Whether an event is EDN. The first key of a JSON object is a string. */
export const isEdn = (event: string): boolean => /^\{[\s,]*[:;#]/.test(event);

/** Converts the text of an EDN map, whose brackets are balanced, to JSON text. */
export function ednToJson(text: string, line: number, parseEdn: ParseEdn): string {
  const record = parse(text, parseEdn);
  if (!isObject(record) || Array.isArray(record) || !('map' in record)) {
    throw new HistoryError('line', line, `invalid EDN: ${text.slice(0, 60)}`);
  }
  // Jepsen writes `nil` for a field without a value, and adds fields such as `:error` that may hold any Clojure object.
  const map = record.map.filter(([name, value]) => FIELDS.includes(name as string) && value !== null);
  return JSON.stringify(toJson({ map }, 0, line));
}

function parse(text: string, parseEdn: ParseEdn): Edn {
  try {
    return parseEdn(text, { keywordAs: 'string', symbolAs: 'string', charAs: 'string' }) as Edn;
  } catch {
    return null;
  }
}

/** Converts an EDN value to JSON. Keywords and symbols become strings, and sets become sorted arrays. */
function toJson(value: Edn, depth: number, line: number): unknown {
  if (depth > MAX_DEPTH) throw new HistoryError('line', line, `a value is nested deeper than ${MAX_DEPTH} levels`);
  const inner = (each: Edn): unknown => toJson(each, depth + 1, line);
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}N`;
  if (!isObject(value) || value instanceof Date) return value;
  if (Array.isArray(value)) return value.map(inner);
  if ('list' in value) return value.list.map(inner);
  if ('set' in value) return value.set.map(inner).sort((a, b) => (textOf(a) < textOf(b) ? -1 : 1));
  if ('map' in value) return Object.fromEntries(value.map.map(([name, each]) => [textOf(inner(name)), inner(each)]));
  return inner(value.val);
}

const isObject = (value: Edn): value is Extract<Edn, object> => typeof value === 'object' && value !== null;

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
