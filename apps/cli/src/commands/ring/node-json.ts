/** Reads nodes from JSON, in which an id may be any text, and from a stored ring. */
import { Ring, type RingError, type RingJson } from '@dsys/hashring';
import { nodesOf, type Server } from '@dsys/hashring/compat';
import { inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { dialectOf } from './dialect-names.ts';
import type { Fail } from './lines.ts';
import { type ListedNode, Listing, type Reading } from './listing.ts';
import { misspelt } from './misspellings.ts';

/** The nodes of a ring, and how it places keys. */
export interface StoredRing {
  readonly nodes: readonly ListedNode[];
  readonly reading: Reading;
  readonly snapshot: { readonly dialect: string; readonly pointsPerNode: number; readonly weightUnit: number };
}

const STORED: Reading = { format: 'a stored ring', locations: [], ignored: [], isExact: true };

/** Whether a text begins as JSON does. `[::1]:80` is a server. */
export const isJson = (text: string): boolean => /^\s*(?:\{|\[\s*(?:$|["'{\]]|-?\d+\s*[,\]]))/.test(text);

/** Reads nodes from JSON. Throws the error of `fail`, with a message that names the node. */
export function nodesOfJson(source: string, text: string, fail: Fail): StoredRing | Omit<StoredRing, 'snapshot'> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw fail(
      `${source}: this is not valid JSON: ${(error as Error).message}`,
      'Correct it, or use a text file with one node per line: id [weight] [zone].',
    );
  }

  if (!Array.isArray(json)) {
    const snapshot = json as RingJson;
    if (snapshot.kind !== 'dsys-ring') {
      throw fail(`${source}: this is neither an array of nodes nor the JSON of a ring`, JSON_HINT);
    }
    return ringOfJson(source, snapshot);
  }

  const listing = new Listing(fail);
  listing.format = 'a JSON array';
  listing.isExact = true;
  for (const [i, item] of (json as readonly unknown[]).entries()) {
    const where = `${source}: node ${i + 1}`;
    if (typeof item === 'string') {
      listing.add(where, { id: item });
    } else if (typeof item === 'object' && item !== null) {
      listing.add(where, identified(where, item, fail));
    } else {
      throw fail(`${where} must be a string or an object, got ${JSON.stringify(item)}`, JSON_HINT);
    }
  }

  return { nodes: listing.nodes(), reading: listing.reading() };
}

const JSON_HINT = 'Write ["a", { "id": "b", "weight": 2, "zone": "z1" }], or the output of JSON.stringify(ring).';

/** A server with a host and a port, as clients list it, gets the id that the client would use. */
function identified(where: string, item: object, fail: Fail): ListedNode {
  const misspelling = misspelt(Object.keys(item));
  if (misspelling !== undefined) {
    throw fail(
      `${where}: there is no field "${showText(misspelling.written)}"`,
      `Did you mean "${misspelling.intended}"?`,
    );
  }
  if ('id' in item && typeof item.id === 'string') return item as ListedNode;

  try {
    return nodesOf([item as Server])[0]!;
  } catch (error) {
    const fields = Object.keys(item).map((name) => `"${showText(name)}"`);
    throw fail(`${where}: ${(error as Error).message}; it has ${fields.join(', ') || 'no field'}`, JSON_HINT);
  }
}

function ringOfJson(source: string, snapshot: RingJson): StoredRing {
  try {
    return storedRing(Ring.from(snapshot, { dialect: dialectOf(String(snapshot.dialect)) }), snapshot.dialect);
  } catch (error) {
    throw inputError(`${source}: this is not the JSON of a ring: ${(error as Error).message}`, WRITE_AGAIN);
  }
}

const WRITE_AGAIN = 'Write it again with JSON.stringify(ring) or ring.toBytes().';

/**
 * Reads a ring serialized with `toBytes`. The bytes hold only the dialect's name; `dialect` is the value of
 * `--dialect`.
 */
export function ringOfBytes(source: string, bytes: Uint8Array, dialect: string | undefined): StoredRing {
  try {
    return restored('dsys');
  } catch (error) {
    if ((error as Partial<RingError>).code !== 'unknown-dialect') {
      throw inputError(
        `${source}: this is neither text nor the bytes of a ring: ${(error as Error).message}`,
        WRITE_AGAIN,
      );
    }

    try {
      return restored(dialect ?? 'dsys');
    } catch (error) {
      throw inputError(`${source}: ${(error as Error).message}`, 'Name the dialect of the ring: --dialect NAME.');
    }
  }

  function restored(name: string): StoredRing {
    return storedRing(Ring.from(bytes, { dialect: dialectOf(name) }), name);
  }
}

/** The commands build the ring again from its nodes, which must succeed whatever names it was stored with. */
function storedRing({ members, pointsPerNode, weightUnit }: Ring, dialect: string): StoredRing {
  return {
    nodes: members.map((member) => ({ ...member, allowWhitespace: true })),
    reading: STORED,
    snapshot: { dialect, pointsPerNode, weightUnit },
  };
}
