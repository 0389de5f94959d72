import { isUint8Array } from '@dsys/codec';
import { type ByteSign, keyBytes } from '@dsys/hash';
import { outOfRange, resolveStructureOptions } from '../errors.ts';
import { compareUtf8, type Member } from '../node.ts';
import type { Key } from '../ring/dialect.ts';
import { withMinPoints } from '../ring/point-limit.ts';
import { taggedPart } from './hash-tag.ts';
import { MD5_POINTS } from './ketama.ts';
import { hashNamed, TWEMPROXY_HASHES, type TwemproxyHash } from './libhashkit.ts';
import { weightedPoints } from './libmemcached.ts';
import { minKetamaPoints } from './point-count.ts';
import { type CompatDialect, fixedPoints, INTEGER_WEIGHTS } from './rules.ts';

/** The settings of a pool in nutcracker.yml. */
export interface TwemproxyOptions {
  /**
   * The pool's `hash:` setting.
   *
   * @defaultValue `'fnv1a_64'`
   */
  readonly hash?: TwemproxyHash | undefined;
  /**
   * The pool's `hash_tag:` setting: two ASCII characters, such as `{}` or `$$`.
   *
   * @defaultValue No hash tag.
   */
  readonly hashTag?: string | undefined;
  /**
   * Signedness of C's `char` on the proxy's machine: `signed` on x86, `unsigned` on ARM. It affects only non-ASCII
   * keys.
   *
   * @defaultValue `'signed'`
   */
  readonly char?: ByteSign | undefined;
}

/**
 * twemproxy (nutcracker 0.5.0), `distribution: ketama`.
 *
 * - Node id: the server's name if its configuration line has one (`10.0.0.1:11211:1 cache-01`). Otherwise, use its
 *   address, `10.0.0.1:11211`, or the path of a Unix socket.
 * - Label `name-k`, truncated to 272 bytes. An unnamed server uses `host-k`, or `host:port-k` when the port is not
 *   11211. A name that ends in `:11211` or begins with `/` cannot be distinguished from an address: rename it.
 * - Points: as `libmemcachedWeighted()`. Search: first point at or above.
 * - Key hash: the pool's `hash`. If the key has a hash tag (text between the two `hashTag` characters), only the tag is
 *   hashed. The empty key has hash 0.
 * - Equal points: twemproxy sorts its servers by length of name, then by bytes; the first one wins.
 *
 * Known defects: the default hash, `fnv1a_64`, is truncated to 32 bits and ends with a small multiplier, so keys that
 * differ only in their last character nearly always share a server. `crc32` keeps 15 bits, and in practice sends all
 * keys to one server. `crc16` is never truncated, so it is not a real CRC-16. `auto_eject_hosts` changes W and n, so
 * keys also move between the other servers.
 *
 * Migration: use each server's current label as its name (`10.0.0.1:6379:1 10.0.0.1:6379`). Its address can then change
 * without moving keys.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { twemproxy } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['cache-1', 'cache-2'], { dialect: twemproxy({ hashTag: '{}' }) });
 * console.log(ring.owner('{user:42}:name'), ring.owner('{user:42}:mail')); // → cache-2 cache-2
 * ```
 */
export function twemproxy(options: TwemproxyOptions = {}): CompatDialect {
  const {
    hash = 'fnv1a_64',
    hashTag,
    char = 'signed',
  } = resolveStructureOptions('twemproxy', options, { hash: true, hashTag: true, char: true });
  const keyHash = hashNamed(TWEMPROXY_HASHES, hash, char);
  if (hashTag !== undefined && !/^[\x01-\x7f]{2}$/.test(hashTag)) {
    throw outOfRange('hashTag', 'two ASCII characters', hashTag);
  }

  const hashWholeKey = (key: Key): number => (isEmpty(key) ? 0 : keyHash.hash(key));
  return {
    name: `twemproxy(${[hash, ...(char === 'signed' ? [] : [char]), ...(hashTag === undefined ? [] : [`tag=${hashTag}`])].join(',')})`,
    bits: 32,
    search: 'at-or-above',
    ties: 'first',
    independent: false,
    pointsPerNode: fixedPoints(160),
    weight: INTEGER_WEIGHTS,
    position: hashTag === undefined ? hashWholeKey : (key) => hashWholeKey(taggedPart(key, hashTag[0]!, hashTag[1]!)),
    points: withMinPoints(minKetamaPoints, (members) =>
      withoutLostTies(members, weightedPoints(members, twemproxyName, MAX_LABEL_BYTES)),
    ),
    rules: {
      program: 'nutcracker 0.5.0, distribution: ketama',
      keyHash: keyHash.name + (hashTag === undefined ? '' : ` of the part within ${hashTag}`),
      pointHash: MD5_POINTS,
      labelOf: twemproxyName,
    },
  };
}

const isEmpty = (key: Key): boolean => (typeof key === 'string' || isUint8Array(key)) && key.length === 0;

/**
 * The size of the label buffer in `ketama_update`. A server with a longer name gets few distinct points, and twemproxy
 * logs this.
 */
const MAX_LABEL_BYTES = 272;

/**
 * Returns the server name that `conf_add_server` derives from a configuration line. An explicit name is unchanged
 * (`shard:01` is not parsed as port 1). The port 11211 is removed from an address. A Unix socket path keeps the colon
 * that precedes the weight.
 */
const twemproxyName = (id: string): string =>
  id.startsWith('/') ? `${id}:` : id.replace(/^\[(.*:.*)\]/, '$1').replace(/:11211$/, '');

/**
 * Removes points that lose a tie. twemproxy breaks ties by name length first, whereas `Ring` supports only ID or list
 * order. About one in 30 rings of 100 servers has a tie.
 */
function withoutLostTies(members: readonly Member[], points: readonly Uint32Array[]): Uint32Array[] {
  const left = [...points];
  const taken = new Set<number>();
  for (const i of members.map((_, index) => index).sort((a, b) => byLength(members[a]!, members[b]!))) {
    if (left[i]!.some((point) => taken.has(point))) left[i] = left[i]!.filter((point) => !taken.has(point));
    for (const point of left[i]!) taken.add(point);
  }
  return left;
}

/** twemproxy's `string_compare`, by which it sorts servers. */
function byLength(a: Member, b: Member): number {
  const [x, y] = [twemproxyName(a.id), twemproxyName(b.id)];
  return keyBytes(x).length - keyBytes(y).length || compareUtf8(x, y);
}
