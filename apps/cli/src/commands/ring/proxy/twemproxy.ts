/**
 * Reads a twemproxy pool. The keys and their defaults are from "Configuration" in its README (0.5.0), and the syntax of
 * a server is from `conf_add_server` in `src/nc_conf.c`.
 *
 *     carts:
 *       hash: murmur
 *       hash_tag: "{}"
 *       servers:
 *        - 10.0.0.1:6380:1 cache-1        address, port, weight and an optional name
 */
import type { RingDialect } from '@dsys/hashring';
import { nodesOf, type Server, type TwemproxyHash, twemproxy } from '@dsys/hashring/compat';
import type { Fail, WrittenLine } from '../lines.ts';
import type { Listing } from '../listing.ts';
import { about, foreignLine, notHashed, notReproduced, secondGroup } from './errors.ts';
import type { ProxyConfig, Unsupported } from './types.ts';

const PLACEMENT_KEYS = ['hash', 'hash_tag', 'distribution'];
const OTHER_KEYS =
  /^(?:servers|listen|timeout|backlog|tcpkeepalive|reuseport|preconnect|redis(?:_auth|_db)?|client_connections|auto_eject_hosts|server_(?:connections|retry_timeout|failure_limit))$/;

interface Setting extends WrittenLine {
  readonly value: string;
}

export const isTwemproxy = (lines: readonly WrittenLine[]): boolean =>
  lines.some(({ text }) => serverIn(text) !== undefined);

export function readTwemproxy(listing: Listing, lines: readonly WrittenLine[], fail: Fail): ProxyConfig {
  const settings = new Map<string, Setting>();
  const caveats: string[] = [];
  let pool: WrittenLine | undefined;
  let unsupported: Unsupported | undefined;
  for (const line of lines) {
    const server = serverIn(line.text);
    if (server !== undefined) {
      listing.addWritten(line.where, nodesOf([server])[0]!);
      unsupported ??= checkName(line, server);
      continue;
    }

    const [, written, value = ''] = /^([^\s:]+)\s*:(?:\s+(.*))?$/.exec(line.text) ?? [];
    if (written === undefined) throw foreignLine(fail, line.where);

    const key = scalar(written);
    if (OTHER_KEYS.test(key)) continue;

    if (PLACEMENT_KEYS.includes(key)) {
      if (settings.has(key)) throw fail(about(line, `sets ${key} a second time`), 'Remove one of the two lines.');
      settings.set(key, { ...line, value: scalar(value) });
    } else if (value !== '') {
      caveats.push(`${line.where}: "${key}" is not a setting of twemproxy 0.5.0, and is ignored`);
    } else if (pool !== undefined) {
      throw secondGroup(fail, line.where);
    } else {
      pool = line;
    }
  }

  const [hash, tag, distribution] = PLACEMENT_KEYS.map((key) => settings.get(key));
  const statesPlacement = pool !== undefined || settings.size > 0;
  return {
    program: 'twemproxy',
    statesPlacement,
    unsupported:
      checkDistribution(distribution) ??
      (hash && checkValue(hash, () => dialectWith(hash.value, undefined))) ??
      (tag && checkValue(tag, () => dialectWith(undefined, tag.value))) ??
      unsupported,
    caveats,
    // `ketama_update` in `src/hashkit/nc_ketama.c` leaves out ejected servers, and only with `auto_eject_hosts`.
    noFailover: {
      message: 'twemproxy fails requests for a server that is down, or rebuilds its ring if auto_eject_hosts is true',
      hint: 'To see the rebuilt ring, run dsys ring plan with --remove.',
    },
    dialect(_nodes, [givenHash, givenTag]) {
      const dialect = dialectWith(givenHash ?? hash?.value, givenTag?.replace(/^tag=/, '') ?? tag?.value);
      const configured = dialectWith(hash?.value, tag?.value).name;
      return { dialect, overridden: statesPlacement && dialect.name !== configured ? [configured] : [] };
    },
  };
}

const dialectWith = (hash: string | undefined, hashTag: string | undefined): RingDialect =>
  twemproxy({ hash: hash as TwemproxyHash | undefined, hashTag });

function checkDistribution(setting: Setting | undefined): Unsupported | undefined {
  if (setting === undefined || setting.value === 'ketama') return undefined;
  const hint = 'Only "distribution: ketama" is supported.';
  if (setting.value === 'random') return notHashed(setting, 'does not hash keys', hint);
  return notReproduced(setting, 'does not use a ring', hint);
}

function checkValue(setting: Setting, build: () => RingDialect): Unsupported | undefined {
  try {
    build();
    return undefined;
  } catch (error) {
    return notReproduced(setting, 'is not supported', `${(error as Error).message}.`);
  }
}

/** The dialect would take such a name for an address, and hash another label than twemproxy does. */
function checkName(line: WrittenLine, { name = '' }: Server): Unsupported | undefined {
  if (!/^\/|^\[.*:.*\]|:11211$/.test(name)) return undefined;
  return notReproduced(
    line,
    'has a name that cannot be distinguished from an address',
    'Names that begin with / or [, or end in :11211, are not supported.',
  );
}

/** Returns a YAML scalar without its quotes and comment. */
function scalar(text: string): string {
  const [, double, single] = /^(?:"([^"]*)"|'([^']*)')\s*(?:#.*)?$/.exec(text) ?? [];
  return double ?? single ?? text.replace(/\s+#.*$/, '');
}

/** A port must have three digits or more, to tell it from an id such as `shard:1:2`. */
function serverIn(line: string): Server | undefined {
  const item = line.startsWith('-') ? scalar(line.replace(/^-\s+/, '')) : line;
  const [, host, port, weight, name] =
    /^(\[.+\]|[^:\s/]+):([1-9]\d{2,4}):(\d+)(?:\s+(\S+))?$/.exec(item) ??
    /^(\/\S+?)():(\d{1,3})(?:\s+(\S+))?$/.exec(item) ??
    [];
  return host === undefined ? undefined : { host, port: Number(port), weight: Number(weight), name };
}
