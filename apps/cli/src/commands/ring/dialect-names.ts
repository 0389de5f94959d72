import { Ring, type RingDialect } from '@dsys/hashring';
import {
  envoyRing,
  type HaproxyHash,
  haproxy,
  type LibmemcachedHash,
  libketama,
  libmemcached,
  libmemcachedWeighted,
  nginx,
  npmHashringDialect,
  pythonHashRing,
  spymemcached,
  type TwemproxyHash,
  twemproxy,
  uhashring,
} from '@dsys/hashring/compat';
import { usageError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { nearest } from '../../shared/suggest.ts';

/** A dialect (a compatibility mode that reproduces another client's key placement) and its command-line name. */
export interface NamedDialect {
  readonly name: string;
  /** The options that may follow the name after a colon, separated by commas; empty when it takes none. */
  readonly options: string;
  /** The client or proxy that has these rules. */
  readonly of: string;
  /** Describes the number of points per node, for a dialect without a fixed number. */
  readonly points?: string;
  make(options: readonly string[]): RingDialect;
}

const own: RingDialect = Ring.of(['a'], { pointsPerNode: 1 }).dialect;

/** All dialects, in the order in which `dsys ring dialects` lists them. */
export const dialects: readonly NamedDialect[] = [
  { name: 'dsys', options: '', of: 'our own rules, the default', make: () => own },
  { name: 'libketama', options: '', of: 'RJ/ketama, the first ketama', make: () => libketama() },
  {
    name: 'libmemcached',
    options: 'HASH',
    of: 'libmemcached with MEMCACHED_BEHAVIOR_KETAMA',
    make: ([hash]) => libmemcached({ hash: hash as LibmemcachedHash | undefined }),
  },
  {
    name: 'libmemcached-weighted',
    options: 'HASH',
    of: 'libmemcached with KETAMA_WEIGHTED; PHP, pylibmc',
    make: ([hash]) => libmemcachedWeighted({ hash: hash as LibmemcachedHash | undefined }),
  },
  { name: 'libmemcached-spy', options: '', of: 'libmemcached with CONSISTENT_KETAMA_SPY', make: () => spymemcached() },
  { name: 'spymemcached', options: '', of: 'the Java client', make: () => spymemcached({ client: 'java' }) },
  {
    name: 'twemproxy',
    options: 'HASH,TAG',
    of: 'nutcracker, distribution: ketama',
    // Stored names have the tag as `tag={}`.
    make: ([hash, tag]) => twemproxy({ hash: hash as TwemproxyHash | undefined, hashTag: tag?.replace(/^tag=/, '') }),
  },
  { name: 'python-hash_ring', options: '', of: 'Doist/hash_ring', make: () => pythonHashRing() },
  { name: 'uhashring', options: '', of: 'ultrabug/uhashring with hash_fn="ketama"', make: () => uhashring() },
  { name: 'npm-hashring', options: 'VNODES,REPLICAS,PORT', of: 'npm hashring 3', make: npmHashringOf },
  { name: 'nginx', options: '', of: 'hash … consistent', make: () => nginx() },
  {
    name: 'haproxy',
    options: 'HASH,avalanche,listed',
    of: 'hash-type consistent; ids are numbers, or listed',
    make: haproxyOf,
  },
  {
    name: 'envoy-ring',
    options: 'MIN,MAX,FUNCTION',
    of: 'ring_hash',
    points: 'MIN in all',
    make: envoyRingOf,
  },
];

function haproxyOf(options: readonly string[]): RingDialect {
  const flags = new Set(options);
  const hash = options.find((option) => option !== 'avalanche' && option !== 'listed') as HaproxyHash | undefined;
  const avalanche = flags.has('avalanche') ? true : undefined;
  return haproxy({ hash, avalanche, ids: flags.has('listed') ? 'listed' : 'numeric' });
}

function envoyRingOf([minimum, maximum, hashFunction]: readonly string[]): RingDialect {
  return envoyRing({
    minimumRingSize: numberOf(minimum),
    maximumRingSize: numberOf(maximum),
    hashFunction: hashFunction as 'XX_HASH' | 'MURMUR_HASH_2' | undefined,
  });
}

function npmHashringOf([vnodeCount, replicas, defaultPort]: readonly string[]): RingDialect {
  const options = { vnodeCount: numberOf(vnodeCount), replicas: numberOf(replicas) as 3 | 4 | undefined };
  return npmHashringDialect({ ...options, defaultPort: numberOf(defaultPort) });
}

/** Invalid text becomes NaN, which the dialect rejects with an error that names the option. */
const numberOf = (text: string | undefined): number | undefined => (text === undefined ? undefined : Number(text));

/** The names to suggest when a name is unknown. */
export interface Candidates {
  readonly what: string;
  readonly names: readonly string[];
}

const DIALECTS: Candidates = { what: 'dialect', names: dialects.map(({ name }) => name) };

/**
 * Parses a dialect name in command-line form (`twemproxy:md5,{}`) or in serialized form (`twemproxy(md5,tag={})`).
 * Throws a usage error that suggests the closest name.
 */
export const dialectOf = (written: string): RingDialect => parseDialect(written).dialect;

interface ParsedDialect {
  /** The command-line name, without options. */
  readonly name: string;
  readonly options: readonly string[];
  readonly dialect: RingDialect;
}

/** Like {@link dialectOf}, and also returns the parts of the name. */
export function parseDialect(written: string, among: Candidates = DIALECTS): ParsedDialect {
  // A hash tag may be `()`, so only the serialized form loses its last parenthesis.
  const [, name = written, afterColon, inParentheses] = /^([^:(]+)(?::(.*)|\((.*?)\)?)?$/.exec(written) ?? [];
  const list = afterColon ?? inParentheses;
  const found = dialects.find((one) => one.name === name || storedName(one) === name);
  if (found === undefined) {
    const suggestion = nearest(name, among.names);
    throw usageError(
      `there is no ${among.what} "${showText(name)}"${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`,
      '`dsys ring dialects` lists them all.',
    );
  }

  const options = list === undefined || list === '' ? [] : list.split(',').map((option) => option.trim());
  const known = found.options === '' ? 0 : found.options.split(',').length;
  if (options.length > known) {
    const takes = known === 0 ? 'takes no options' : `takes at most ${found.name}:${found.options}`;
    throw usageError(`the dialect ${found.name} ${takes}`, '`dsys ring dialects` lists what each takes.');
  }

  try {
    return { name: found.name, options, dialect: found.make(options) };
  } catch (error) {
    throw usageError(
      `the dialect ${showText(written)}: ${(error as Error).message}`,
      '`dsys ring dialects` lists what each takes.',
    );
  }
}

/** The name in stored bytes, without its options. */
const storedName = (dialect: NamedDialect): string => dialect.make([]).name.replace(/\(.*/, '');
