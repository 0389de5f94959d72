import { type Member, Rendezvous, type RingNodeObject } from '@dsys/hashring';
import type { SlotRange } from '@dsys/hashring/compat';
import type { CommandError } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';

/** A node of a list. It has weight and zone if they were given, and slots for a Redis Cluster. */
export interface ListedNode extends RingNodeObject {
  readonly slots?: readonly SlotRange[] | undefined;
}

/** Makes the error for a fault: bad input in a file, a wrong call on the command line. */
export type Fail = (message: string, hint: string) => CommandError;

/** A line that is not empty, trimmed, with its place: `servers.txt:4`. */
export interface WrittenLine {
  readonly where: string;
  readonly text: string;
}

/** The nodes so far, each with its place, so that errors can name it. */
export class Listing {
  readonly #nodes: ListedNode[] = [];
  readonly #places = new Map<string, string>();
  readonly #fail: Fail;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /** Adds a node with any id. In JSON, the extent of an id is certain. */
  add(where: string, node: ListedNode): void {
    const first = this.#places.get(node.id);
    if (first !== undefined) {
      const before = first === where ? '' : `, first at ${first}`;
      throw this.#fail(
        `${where}: node "${showText(node.id)}" is listed twice${before}`,
        'Take one of the two out; more weight is a number behind the id.',
      );
    }
    this.#places.set(node.id, where);
    this.#nodes.push(node);
  }

  /**
   * Adds a node from a text. A comma or a quote in an id is refused, since it nearly always belongs to another way to
   * write lists.
   */
  addWritten(where: string, node: ListedNode): void {
    const [odd] = /^-|[\s,;"'`“”‘’?\p{Cc}\p{Cf}]/u.exec(node.id) ?? [];
    if (odd !== undefined)
      throw this.#fail(
        `${where}: the id "${showText(node.id)}" ${ODDITIES.get(odd) ?? (/\s/.test(odd) ? 'has a space in it' : `has a ${showText(odd)} in it`)}`,
        `A node a line, or a,b=2,c. If the id is right as it is, write it as JSON: [${JSON.stringify(node.id)}].`,
      );
    this.add(where, node);
  }

  /** Returns all nodes, each checked by the rules of every placement. */
  nodes(): readonly ListedNode[] {
    const refused = firstRefused(this.#nodes);
    if (refused === undefined) return this.#nodes;
    throw this.#fail(`${this.#places.get(refused.id)}: ${problemOf(refused)}`, NODE_HINT);
  }
}

const ODDITIES = new Map([
  ['-', 'begins like an option'],
  [',', 'has a comma in it'],
  [';', 'has a semicolon in it'],
  ['"', 'has a quote in it'],
  ["'", 'has a quote in it'],
]);

/**
 * Finds the first node that placements refuse. It tries all nodes at once, then halves of them, since each try takes
 * time.
 */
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

/** The reason why placements refuse this node, whatever the others are; undefined when they take it. */
export const problemOf = (node: ListedNode): string | undefined => problemIn([node]);

export const NODE_HINT = 'An id is text of 1 to 1,024 bytes, a weight a number above 0.';

/** The plain data of a node in a ring. */
export const memberOf = ({ id, weight = 1, zone = '' }: ListedNode): Member => ({ id, weight, zone });

/** Reads a weight. Throws the error of `fail`. */
export function weightOf(fail: Fail, where: string, text: string, hint: string): number {
  const weight = text.trim() === '' ? Number.NaN : Number(text);
  if (Number.isNaN(weight)) throw fail(`${where}: the weight must be a number, got "${showText(text, 40)}"`, hint);
  return weight;
}
