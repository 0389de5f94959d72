import { type Member, Rendezvous, type RingNodeObject } from '@dsys/hashring';
import type { SlotRange } from '@dsys/hashring/compat';
import { showText } from '../../shared/key.ts';
import { checkNotRange } from './ambiguity.ts';
import type { Fail } from './lines.ts';

/** A node of a list. It has weight and zone if they were given, and slots for a Redis Cluster. */
export interface ListedNode extends RingNodeObject {
  readonly slots?: readonly SlotRange[] | undefined;
}

/** How a list was read, as `dsys ring nodes` shows it. */
export interface Reading {
  /** The syntax, in words: `a table with the columns id, weight`. */
  readonly format: string;
  /** The location of each node, in listed order. A stored ring has none. */
  readonly locations: readonly string[];
  /** The headings and columns that had no effect. */
  readonly ignored: readonly string[];
  /** Whether a program reads the same list: JSON, a stored ring or a proxy's configuration. */
  readonly isExact: boolean;
}

/** Collects nodes with their source locations, and records how they were read. */
export class Listing {
  /** The syntax of the list, in words. */
  format = 'a comma-separated list of id[=weight]';
  /** The headings and columns that had no effect. */
  readonly ignored: string[] = [];
  /** See {@link Reading.isExact}. */
  isExact = false;
  readonly #nodes: ListedNode[] = [];
  readonly #places = new Map<string, string>();
  readonly #fail: Fail;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /** Adds a node without checking its ID for suspicious characters. JSON delimits IDs unambiguously. */
  add(where: string, node: ListedNode): void {
    const first = this.#places.get(node.id);
    if (first !== undefined) {
      const before = first === where ? '' : `, first at ${first}`;
      throw this.#fail(
        `${where}: node "${showText(node.id)}" is listed twice${before}`,
        'Remove the duplicate. To give a node more keys, write a weight after its id.',
      );
    }
    this.#checkTrimmed(where, node);
    this.#places.set(node.id, where);
    this.#nodes.push(node);
  }

  /** Every placement refuses such a name too, but cannot say where it is. */
  #checkTrimmed(where: string, node: ListedNode): void {
    if (node.allowWhitespace === true) return;
    for (const field of ['id', 'zone'] as const) {
      const name = node[field];
      if (typeof name !== 'string' || name === name.trim()) continue;
      throw this.#fail(
        `${where}: the ${field} "${showText(name)}" begins or ends with whitespace`,
        'Remove it. If data is already placed by this name, list the nodes as JSON, and give this one "allowWhitespace": true.',
      );
    }
  }

  /**
   * Adds a node parsed from text. Rejects an ID with a comma or a quote, which almost always indicates a different list
   * syntax.
   */
  addWritten(where: string, node: ListedNode): void {
    const [odd] = /^-|[\s,;|"'`“”‘’?\p{Cc}\p{Cf}]/u.exec(node.id) ?? [];
    if (odd !== undefined) {
      const problem = SUSPICIOUS_CHARACTERS.get(odd) ?? `has a ${/\s/.test(odd) ? 'space' : showText(odd)} in it`;
      const remedy =
        odd === '|'
          ? 'To separate columns with it, add the first line sep=|.'
          : 'Write one node per line, or a list such as a=2,b,c. Put # before a title.';
      throw this.#fail(
        `${where}: the id "${showText(node.id)}" ${problem}`,
        `${remedy} If the id is correct, write it as JSON: [${JSON.stringify(node.id)}].`,
      );
    }
    checkNotRange(where, node.id, this.#fail);
    this.add(where, node);
  }

  reading(): Reading {
    const { format, ignored, isExact } = this;
    return { format, locations: [...this.#places.values()], ignored, isExact };
  }

  /** Returns all nodes, each checked by the rules of every placement. */
  nodes(): readonly ListedNode[] {
    const refused = firstRefused(this.#nodes);
    if (refused === undefined) return this.#nodes;
    throw this.#fail(`${this.#places.get(refused.id)}: ${problemOf(refused)}`, NODE_HINT);
  }
}

const SUSPICIOUS_CHARACTERS = new Map([
  ['-', 'begins like an option'],
  [',', 'has a comma in it'],
  [';', 'has a semicolon in it'],
  ['"', 'has a quote in it'],
  ["'", 'has a quote in it'],
]);

/** Finds the first invalid node by bisection, because each validation builds a placement. */
function firstRefused(nodes: readonly ListedNode[]): ListedNode | undefined {
  if (nodes.length === 0 || problemIn(nodes) === undefined) return undefined;
  if (nodes.length === 1) return nodes[0];
  const half = nodes.length >> 1;
  return firstRefused(nodes.slice(0, half)) ?? firstRefused(nodes.slice(half));
}

function problemIn(nodes: readonly ListedNode[]): string | undefined {
  try {
    Rendezvous.of(nodes);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Returns the reason why this node is invalid on its own, or undefined if it is valid. */
export const problemOf = (node: ListedNode): string | undefined => problemIn([node]);

export const LINE_HINT =
  'A line is: id [weight] [zone]. A zone requires a weight (use 1 by default), or a header line that names the columns.';

export const NODE_HINT = 'An id is text of 1 to 1,024 bytes, a weight a number above 0.';

/** The plain data of a node in a ring. */
export const memberOf = ({ id, weight = 1, zone = '' }: ListedNode): Member => ({ id, weight, zone });

/** Reads a weight. Throws the error of `fail`. */
export function weightOf(fail: Fail, where: string, text: string, hint: string): number {
  const weight = text.trim() === '' ? Number.NaN : Number(text);
  if (Number.isNaN(weight)) throw fail(`${where}: the weight must be a number, got "${showText(text, 40)}"`, hint);
  return weight;
}
