import { maskAddress, outOfRange, wrongType } from '@dsys/codec';
import { isLoopbackHost } from '../loopback.ts';

/** The address at which a node listens or is reached. */
export interface Address {
  /** Host name or IP address. An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

const SHAPE = /^(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:[\]]+)):(\d{1,5})$/;

/** Reads `host:port` or `[v6]:port`. Throws a `RangeError` that names the option. */
export function parseAddress(option: string, text: string, { lowestPort }: { readonly lowestPort: 0 | 1 }): Address {
  if (typeof text !== 'string') throw wrongType(option, 'a string host:port', text);
  const parts = SHAPE.exec(text);
  const port = Number(parts?.[3]);
  if (parts === null || port < lowestPort || port > 65535) {
    throw outOfRange(option, `host:port or [ipv6]:port, with a port in ${lowestPort}..65535`, maskAddress(text));
  }
  return { host: parts[1] ?? parts[2]!, port };
}

/** Throws if an address without the protection that `missing` names is not a loopback address. */
export function requireLoopback(option: string, address: Address, missing: string): void {
  if (isLoopbackHost(address.host.toLowerCase())) return;
  const expected = `a loopback address, unless ${missing} is set (or insecure: true on a trusted network)`;
  throw outOfRange(option, expected, formatAddress(address));
}

/** Writes an address as text. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * Returns the key for per-address connection limits: the full address for IPv4 (including IPv4-mapped IPv6), and the
 * /64 prefix for IPv6, because one host typically controls a whole /64.
 */
export function addressGroup(address: string): string {
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address);
  if (mapped !== null) return mapped[1]!;
  if (!address.includes(':')) return address;
  const [left = '', right] = address.replace(/%.*$/, '').split('::');
  const before = left === '' ? [] : left.split(':');
  const after = right === undefined || right === '' ? [] : right.split(':');
  const zeros = right === undefined ? [] : new Array<string>(Math.max(0, 8 - before.length - after.length)).fill('0');
  const groups = [...before, ...zeros, ...after].slice(0, 4);
  return `${groups.map((group) => Number.parseInt(group, 16).toString(16)).join(':')}::/64`;
}
