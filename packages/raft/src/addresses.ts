/**
 * An address may lead another machine somewhere else. A node listens at one address and is reached at another, and `0.0.0.0` and
 * `127.0.0.1` are only good for the first:
 *
 *     0.0.0.0:7001     listens on every interface; a node that dials it reaches its own machine
 *     127.0.0.1:7001   listens for the own machine, and leads there
 *     10.0.0.1:7001    leads to one machine, from everywhere
 */
import { wrongType } from '@dsys/codec';
import type { Member } from './configuration.js';

const HOST = /^(?:[a-z][a-z\d+.-]*:\/\/)?(?:[^@/]*@)?(\[[^\]]*\]|[^:/]*)/i;

/** The host of an address, which may be a `URL` too. */
const hostOf = (address: string): string =>
  (HOST.exec(String(address))?.[1] ?? '').replace(/^\[|\]$/g, '').toLowerCase();

/** `0.0.0.0`, or `::` in any spelling, with or without an IPv4 address in it. */
const isEveryInterface = (host: string): boolean => /^(?:::ffff:)?0\.0\.0\.0$|^[0:]*::[0:]*$|^(?:0+:){7}0+$/.test(host);

/** Whether the address leads every machine to itself: `127.0.0.1:7001`, `localhost:7001`, `0.0.0.0:7001`, `[::1]:7001`. */
export function isLocalAddress(address: string): boolean {
  const host = hostOf(address);
  return isEveryInterface(host) || /^(?:::ffff:)?127(?:\.\d{1,3}){3}$|^[0:]*:0*1$|^(?:.+\.)?localhost\.?$/.test(host);
}

/**
 * The address in the form that other nodes are told. An address of every interface becomes that of the own machine,
 * where dialling it leads.
 */
export function advertisedAddress(address: string): string {
  const host = hostOf(address);
  if (!isEveryInterface(host)) return address;
  const own = host.includes('.') ? '127.0.0.1' : '::1';
  return address.replace(host, own);
}

/** Names the members that not all others can reach, and the remedy; null where each address leads everywhere. */
export function checkAddresses(members: readonly Pick<Member, 'id' | 'address'>[]): string | null {
  if (!Array.isArray(members)) throw wrongType('members', 'an array of members', members);
  const own = members.filter(({ address }) => isLocalAddress(address));
  const far = members.find(({ address }) => address !== '' && !isLocalAddress(address));
  if (own.length === 0 || far === undefined) return null;
  const { id } = own[0]!;
  const names = own.map((member) => `${member.id} (${member.address})`).join(', ');
  return `Only the own machine reaches ${names}, and ${far.id} (${far.address}) may be another machine. Name an address that all machines reach: dsys raft add ${id}=HOST:PORT`;
}
