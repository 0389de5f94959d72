/**
 * Reads a HAProxy backend. The rules are from its `doc/configuration.txt`: the introduction of section 4 on `defaults`,
 * the keywords `balance`, `hash-type` and `default-server`, and the server options `weight`, `id` and `hash-key`.
 *
 *     backend cache
 *       balance uri
 *       hash-type consistent
 *       default-server weight 10
 *       server web1 10.0.0.1:80 id 7 check      its ID here is its number if it has one, or else its name
 */
import type { RingDialect } from '@dsys/hashring';
import { type HaproxyHash, type HaproxyOptions, haproxy } from '@dsys/hashring/compat';
import type { Fail, WrittenLine } from '../lines.ts';
import type { ListedNode, Listing } from '../listing.ts';
import { about, notHashed, notReproduced } from './errors.ts';
import { type Backend, backendOf, type HaproxyServer, isServerLine, type Statement } from './haproxy-backend.ts';
import type { ConfiguredDialect, ProxyConfig, Unsupported } from './types.ts';

const HASH_TYPE_HINT =
  'Only "hash-type consistent" with sdbm, djb2, wt6 or crc32 is supported. If a defaults section sets it, include that section.';
const BALANCE_HINT = 'The supported algorithms are uri, url_param, hdr, hash, log-hash and rdp-cookie.';

/** Settings with which a request may not reach the owner of its key, and their effects. */
const CAVEATS: readonly (readonly [setting: RegExp, effect: string])[] = [
  [/^hash-balance-factor [1-9]|^hash-preserve-affinity max/, 'makes HAProxy skip an owner that is overloaded'],
  [/^(?:cookie|stick on|stick match|persist|use-server) /, 'overrides the hash for the requests that it matches'],
  [/^load-server-state-from-file (?!none)|^(?:default-)?server .* agent-check\b/, 'may change weights at run time'],
];

export const isHaproxy = (lines: readonly WrittenLine[]): boolean => lines.some(({ text }) => isServerLine(text));

export function readHaproxy(listing: Listing, lines: readonly WrittenLine[], fail: Fail): ProxyConfig {
  const backend = backendOf(lines, fail);
  const { header, statements, servers } = backend;
  for (const { where, id, weight, isActive } of servers) if (isActive) listing.addWritten(where, { id, weight });

  const [balance, hashType] = ['balance', 'hash-type'].map((name) =>
    statements.findLast(({ words }) => words[0] === name),
  );
  const origin = header ?? balance ?? hashType;
  const caveats = CAVEATS.flatMap(([setting, effect]) => {
    const found = statements.find(({ text }) => setting.test(text));
    return found === undefined ? [] : [about(found, effect)];
  });

  if (origin !== undefined && balance === undefined) {
    caveats.push(about(origin, 'has no balance setting; assuming that a defaults section sets one that hashes keys'));
  }

  return {
    program: 'haproxy',
    statesPlacement: origin !== undefined,
    unsupported:
      (origin && (checkBalance(balance, hashType, origin, backend) ?? checkHashType(hashType, origin))) ??
      checkHashKeys(servers),
    caveats,
    dialect(nodes, options) {
      const { dialect, overridden } = dialectOf(servers, hashType, nodes, options);
      return { dialect: balance?.words[1] === 'uri' ? forUris(dialect, balance.words) : dialect, overridden };
    },
  };
}

/**
 * `balance uri` hashes the part before the question mark unless `whole` is set. `path-only` omits the authority. `len`
 * limits the bytes, and `depth` the slashes.
 */
function forUris(dialect: RingDialect, words: readonly string[]): RingDialect {
  const limitOf = (name: string): number | undefined =>
    words.includes(name) ? Number(words[words.indexOf(name) + 1]) || undefined : undefined;
  const [maxBytes, maxSlashes] = [limitOf('len'), limitOf('depth')];

  const hashedPart = (uri: string): string => {
    const path = words.includes('path-only') ? uri.replace(/^[a-z][a-z\d+.-]*:\/\/[^/]*/i, '') : uri;
    const part = (words.includes('whole') ? path : path.split('?', 1)[0]!).slice(0, maxBytes);
    return maxSlashes === undefined ? part : part.split('/', maxSlashes + 1).join('/');
  };

  return {
    ...dialect,
    position(key) {
      if (typeof key !== 'string' && !(key instanceof Uint8Array)) return dialect.position(key);
      return dialect.position(Buffer.from(hashedPart(Buffer.from(key).toString('latin1')), 'latin1'));
    },
  };
}

function checkBalance(
  balance: Statement | undefined,
  hashType: Statement | undefined,
  origin: WrittenLine,
  { hasDefaults }: Backend,
): Unsupported | undefined {
  if (balance === undefined) {
    if (hashType !== undefined && !hasDefaults) return undefined;
    const hint = `${BALANCE_HINT} If a defaults section sets one, include that section.`;
    return notHashed(origin, 'has no balance setting, so HAProxy does not hash keys', hint);
  }
  if (balance.words.includes('use_domain_only')) {
    const hint = 'Remove use_domain_only from a copy of the configuration, and pass only that part of each key.';
    return notReproduced(balance, 'hashes only a part of each host name', hint);
  }

  const [, algorithm = ''] = balance.words;
  if (/^(?:uri|url_param|hdr\(.*\)|hash|log-hash|rdp-cookie(?:\(.*\))?)$/.test(algorithm)) return undefined;
  // `get_server_sh` in `src/backend.c` bypasses the hash function.
  if (algorithm === 'source') return notReproduced(balance, 'uses the address as a number', BALANCE_HINT);
  return notHashed(balance, 'does not hash keys', BALANCE_HINT);
}

function checkHashType(hashType: Statement | undefined, origin: WrittenLine): Unsupported | undefined {
  if (hashType === undefined) {
    return notReproduced(origin, 'lacks "hash-type consistent", so HAProxy does not use a ring', HASH_TYPE_HINT);
  }
  if (/^hash-type consistent(?: (?:sdbm|djb2|wt6|crc32)(?: avalanche)?)?$/.test(hashType.text)) return undefined;
  return notReproduced(hashType, 'is not supported', HASH_TYPE_HINT);
}

function checkHashKeys(servers: readonly HaproxyServer[]): Unsupported | undefined {
  const server = servers.find(({ isActive, hashKey }) => isActive && hashKey !== 'id');
  if (server === undefined) return undefined;
  const setting = { where: server.where, text: `hash-key ${server.hashKey}` };
  return notReproduced(setting, 'is not supported', 'Only the default, "hash-key id", is supported.');
}

function dialectOf(
  servers: readonly HaproxyServer[],
  hashType: Statement | undefined,
  nodes: readonly ListedNode[],
  options: readonly string[],
): ConfiguredDialect {
  const overridden: string[] = [];
  const configured = keyHashOf(hashType?.words.slice(2) ?? []);
  const given = options.filter((option) => option !== 'listed');
  const keyHash = given.length === 0 ? configured : keyHashOf(given);
  if (hashType !== undefined && haproxy(keyHash).name !== haproxy(configured).name) overridden.push(hashType.text);

  const numbers = numbersOf(servers, nodes);
  const isListed = options.includes('listed');
  if (isListed && nodes.some(({ id }, i) => numbers.get(id) !== i + 1)) overridden.push('other server numbers');

  if (isListed || servers.every(({ number, isActive }) => isActive && number === undefined)) {
    return { dialect: haproxy({ ...keyHash, ids: 'listed' }), overridden };
  }
  if (servers.every(({ number }) => number !== undefined)) return { dialect: haproxy(keyHash), overridden };

  // A plan requires the same name before and after the change, so the name must not depend on the numbers.
  const dialect = haproxy({ ...keyHash, ids: Object.fromEntries(numbers) });
  const name = dialect.name.replace(/ids=\w+/, 'ids=configured');
  return { dialect: { ...dialect, name, independent: false }, overridden };
}

/** Converts the words after `hash-type consistent`. Without any, HAProxy uses sdbm and avalanche. */
function keyHashOf(words: readonly string[]): HaproxyOptions {
  const hash = words.find((word) => word !== 'avalanche') as HaproxyHash | undefined;
  return { hash, avalanche: hash === undefined || words.includes('avalanche') };
}

/**
 * Numbers the servers as HAProxy does ("assign automatic UIDs" in `src/proxy.c`): a counter advances with every server,
 * including inactive ones, and skips the numbers that `id` settings use. `nodes` may differ from the configuration, in a
 * plan. Added nodes then come last, and one whose ID is a number has that number.
 */
function numbersOf(servers: readonly HaproxyServer[], nodes: readonly ListedNode[]): Map<string, number> {
  const present = new Set(nodes.map(({ id }) => id));
  const configured = new Set(servers.filter(({ isActive }) => isActive).map(({ id }) => id));
  const added = [...present].filter((id) => !configured.has(id));
  const all = [
    ...servers.filter(({ id, isActive }) => isActive === present.has(id)),
    ...added.map((id) => ({ id, number: /^\d+$/.test(id) ? Number(id) : undefined })),
  ];
  const used = new Set(all.map(({ number }) => number));
  const numbers = new Map<string, number>();
  let next = 1;

  for (const { id, number } of all) {
    if (number === undefined) while (used.has(next)) next++;
    numbers.set(id, number ?? next);
    next++;
  }
  return numbers;
}
