/**
 * Reads servers from the configurations of proxies, alone or with the lines around them:
 *
 *     server 10.0.0.1:8080 weight=5 max_fails=3;       nginx, ngx_http_upstream_module: the address is what it hashes
 *     server web1 10.0.0.1:80 weight 20 id 7 check     HAProxy, its manual on "server": known by name, or by number
 *     - 10.0.0.1:6380:1 cache-1                        twemproxy, its README: address, port, weight, perhaps a name
 *
 * Only the settings that decide where keys go are read.
 */
import { nodesOf, type Server } from '@dsys/hashring/compat';
import type { Fail, Listing, WrittenLine } from './listing.js';

/**
 * Adds the servers of a configuration. Returns false when no line has a server, since the text is another kind of list
 * then.
 */
export function addServers(listing: Listing, lines: readonly WrittenLine[], fail: Fail): boolean {
  const servers = lines.map(({ text }) => serverIn(text));
  if (servers.every((server) => server === undefined)) return false;
  let groups = 0;
  for (const [i, { where, text }] of lines.entries()) {
    const server = servers[i];
    if (server !== undefined) {
      if (server.idle !== undefined)
        throw fail(
          `${where}: the server is marked "${server.idle}"`,
          'Such a server gets no keys while others are up. Remove it from the list.',
        );
      const { idle: _, ...written } = server;
      listing.addWritten(where, nodesOf([written])[0]!);
      continue;
    }
    if (GROUP.test(text) && ++groups > 1)
      throw fail(
        `${where}: a second group of servers begins`,
        'A ring is built from one group. Put each group in a separate file.',
      );
    if (!GROUP.test(text) && !SETTING.test(text))
      throw fail(
        `${where}: the line has no server of a proxy, unlike other lines`,
        'Use the same syntax for all nodes.',
      );
  }
  return true;
}

/** The first line of a group: `upstream cache {`, `backend cache`, `cache:`. */
const GROUP = /^(?:(?:upstream|backend|listen)\s+\S+\s*\{?|(?!servers:)[^\s:]+:)$/;
/** Any other line of a configuration: `hash $uri consistent;`, `}`, `balance uri`, `servers:`, `timeout: 400`. */
const SETTING = /[;{}]$|^[\w-]+:(?:\s|$)|^(?:balance|hash-|mode|option|timeout|default-server|http-|tcp-|retr|cookie)/;

/** A server, with the word that takes it out of service, if there is one. */
type ProxyServer = Server & { readonly idle?: string | undefined };

const serverIn = (line: string): ProxyServer | undefined => ofTwemproxy(line) ?? ofNginx(line) ?? ofHaproxy(line);

/** A port must have three digits or more, to tell it from an id such as `shard:1:2`. */
function ofTwemproxy(line: string): Server | undefined {
  const [, host, port, weight, name] =
    /^(?:-\s+)?(\[.+\]|[^:\s/]+):([1-9]\d{2,4}):(\d+)(?:\s+(\S+))?$/.exec(line) ??
    /^(?:-\s+)?(\/\S+?)():(\d{1,3})(?:\s+(\S+))?$/.exec(line) ??
    [];
  return host === undefined ? undefined : { host, port: Number(port), weight: Number(weight), name };
}

function ofNginx(line: string): ProxyServer | undefined {
  const [, address = '', rest = ''] = /^server\s+([^\s;{]+)((?:\s+[a-z_]+(?:=[^\s;]+)?)*)\s*;?$/i.exec(line) ?? [];
  // Other lines may have a node called "server", and its weight.
  if (!(line.endsWith(';') || /[.:]/.test(address)) || !Number.isNaN(Number(address))) return undefined;
  const parameters = rest.trim().split(/\s+/);
  const weight = parameters.find((each) => each.startsWith('weight='))?.slice('weight='.length);
  return {
    name: address,
    weight: weight === undefined ? undefined : Number(weight),
    idle: parameters.find((each) => /^(?:down|backup|drain)$/.test(each)),
  };
}

function ofHaproxy(line: string): ProxyServer | undefined {
  const [, name, rest = ''] = /^server\s+(\S+)\s+\S*[.:@]\S*(.*)$/i.exec(line) ?? [];
  if (name === undefined) return undefined;
  const words = rest.trim().split(/\s+/);
  const behind = (word: string): number | undefined =>
    words.includes(word) ? Number(words[words.indexOf(word) + 1]) : undefined;
  return {
    id: behind('id'),
    name,
    weight: behind('weight'),
    idle: words.find((word) => word === 'backup' || word === 'disabled'),
  };
}
