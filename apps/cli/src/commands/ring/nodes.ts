import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { Option } from 'commander';
import type { Context } from '../../shared/context.ts';
import { inputError, usageError } from '../../shared/exit.ts';
import { HeapBudget } from '../../shared/heap.ts';
import { showText } from '../../shared/key.ts';
import { LineReader } from '../../shared/lines.ts';
import { Source } from '../../shared/source.ts';
import { nearest } from '../../shared/suggest.ts';
import { textOf } from '../../shared/text.ts';
import type { Fail } from './lines.ts';
import { Listing } from './listing.ts';
import { checkLookAlikes } from './look-alikes.ts';
import { isJson, nodesOfJson, ringOfBytes } from './node-json.ts';
import type { NodeList } from './node-list.ts';
import { addText } from './node-text.ts';
import { addItems } from './rows.ts';

/** The option `--nodes`, for a command to add. */
export const nodesOption = (): Option =>
  new Option('--nodes <nodes>', NODES_HELP).makeOptionMandatory().helpGroup('Nodes:');

/** The help text of every option that takes nodes. */
export const NODES_HELP =
  'a,b=2,c (with weights), or a file: lines of id [weight] [zone], JSON, or a ring as JSON or bytes';

/**
 * Reads nodes, given in one of these ways:
 *
 *     a,b,c    a=2,b,c=0.5                      a list in place, with weights
 *     servers.txt                               lines of id [weight] [zone], and the other forms of node-text.ts
 *     servers.json                              ["a", { "id": "b", "weight": 2, "zone": "z1" }, { "host": "10.0.0.1", "port": 11211 }]
 *     ring.json, ring.bin                       the output of JSON.stringify(ring) and ring.toBytes()
 *     -                                         any of these files, from stdin
 *
 * A value that looks like a path must be a file. Any other value is a list if it has a comma, and else one node.
 * `dialect` is the one that the user named, for a ring in bytes. Throws an input error, with file and line.
 */
export async function readNodes(
  context: Context,
  option: string,
  value: string,
  dialect?: string,
): Promise<NodeList & { readonly warnings: readonly string[] }> {
  const isFile = value === '-' || (await isFileLike(value)) || LOOKS_LIKE_A_PATH.test(value);
  const list = isFile ? await readFile(context, value, dialect) : inPlace(option, value);
  if (list.nodes.length === 0) {
    throw inputError(`${list.source}: there are no nodes in it`, 'Give at least one: a line is id [weight] [zone].');
  }

  const warnings = checkLookAlikes(context, list);

  // Building a large placement blocks the event loop, so first handle any signal that arrived during reading.
  await new Promise((resolve) => setImmediate(resolve));
  context.throwIfStopped();
  return { ...list, warnings };
}

const LOOKS_LIKE_A_PATH = /^[^,\n]*(?:[/\\][^,\n]*|\.(?:txt|json|bin|ring|conf|ini|list|csv|tsv|ya?ml|gz))$/i;

/**
 * Whether the path is a file, or a pipe such as `<(command)` makes. A folder doesn't count, since a node may have the
 * same name.
 */
async function isFileLike(path: string): Promise<boolean> {
  return stat(path).then(
    (stats) => !stats.isDirectory(),
    () => false,
  );
}

function inPlace(option: string, value: string): NodeList {
  // `--nodes "$(cat servers.txt)"` gives several lines.
  if (/[\r\n]/.test(value.trim()) || isJson(value)) {
    return { source: option, ...nodesOfLines(option, value.split(/\r?\n|\r/), usageError) };
  }
  const items = value.split(',').map((item) => item.trim());
  if (items.includes('')) throw usageError(`${option} "${value}" has an empty name`, 'Remove the extra comma: a,b,c.');
  const listing = new Listing(usageError);
  addItems(listing, option, items, usageError);
  return { source: option, nodes: listing.nodes(), reading: listing.reading() };
}

async function readFile(context: Context, path: string, dialect: string | undefined): Promise<NodeList> {
  const source = new Source(context, path);
  const { name } = source;
  const bytes = await source.whole(source.bytes(), MAX_FILE_BYTES);
  // A stored ring begins with a byte that no UTF-8 text has before an "s".
  if (bytes[0] === 0xe4 && bytes[1] === 0x73) return { source: name, ...ringOfBytes(name, bytes, dialect) };
  return { source: name, ...nodesOfLines(name, await linesOf(name, bytes), inputError) };
}

/** 64 MiB holds several hundred thousand nodes, which is more than a ring's point limit allows. */
const MAX_FILE_BYTES = 64 << 20;
/** Heap per line or field, until the nodes are shown. Measured on a list of 100,000 nodes. */
const HEAP_BYTES_PER_VALUE = 800;
const CHUNK_BYTES = 1 << 16;

async function linesOf(name: string, bytes: Uint8Array): Promise<string[]> {
  const reader = new LineReader(name, MAX_FILE_BYTES, { keepsBlank: true, content: 'utf-8' });
  const decoder = new TextDecoder();
  const budget = new HeapBudget(name, HEAP_BYTES_PER_VALUE);
  const lines: string[] = [];
  for await (const batch of reader.read(textOf(Readable.from(chunksOf(bytes)), name))) {
    for (const line of batch) {
      lines.push(decoder.decode(line));
      budget.addLine(lines.at(-1)!);
    }
  }
  return lines;
}

/** The line reader splits a whole chunk at once, which would exceed the heap budget before it is checked. */
function* chunksOf(bytes: Uint8Array): Iterable<Uint8Array> {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}

function nodesOfLines(source: string, lines: readonly string[], fail: Fail): Omit<NodeList, 'source'> {
  if (isJson(lines.find((line) => line.trim() !== '') ?? '')) return nodesOfJson(source, lines.join('\n'), fail);
  const listing = new Listing(fail);
  const proxy = addText(listing, source, lines, fail);
  return { nodes: listing.nodes(), reading: listing.reading(), proxy };
}

/**
 * Checks that each id is in the list, and returns them. Throws a usage error with the id that was probably
 * meant.
 */
export function checkKnown({ nodes, source }: NodeList, option: string, ids: readonly string[]): readonly string[] {
  const known = new Set(nodes.map(({ id }) => id));
  for (const id of ids) {
    if (known.has(id)) continue;
    const suggestion = nearest(id, known);
    const hint = suggestion === undefined ? `See the ids in ${source}.` : `Did you mean ${suggestion}?`;
    throw usageError(`${option}: there is no node "${showText(id)}"`, hint);
  }
  return ids;
}
