/**
 * Reads the servers and placement settings from the configuration of twemproxy, nginx or HAProxy. The text may be a
 * whole file with one group of servers, that group alone, or only its server lines.
 */
import type { Fail, WrittenLine } from '../lines.ts';
import type { Listing } from '../listing.ts';
import { isHaproxy, readHaproxy } from './haproxy.ts';
import { isNginx, readNginx } from './nginx.ts';
import { isTwemproxy, readTwemproxy } from './twemproxy.ts';
import type { ProxyConfig } from './types.ts';

/** Adds the servers of a configuration, and returns its settings. Returns undefined if the text has no server line. */
export function addServers(listing: Listing, lines: readonly WrittenLine[], fail: Fail): ProxyConfig | undefined {
  if (isTwemproxy(lines)) return readTwemproxy(listing, lines, fail);
  if (isNginx(lines)) return readNginx(listing, lines, fail);
  if (isHaproxy(lines)) return readHaproxy(listing, lines, fail);
  return undefined;
}
