/**
 * Checks of advertised addresses. A node listens on one address and advertises another to its peers. `0.0.0.0` and
 * `127.0.0.1` are valid listen addresses, but other machines cannot use them to reach the node:
 *
 *     0.0.0.0:7001     listens on every interface; connecting to it reaches the caller's own machine
 *     127.0.0.1:7001   listens on loopback; connecting to it reaches the caller's own machine
 *     10.0.0.1:7001    reaches the same machine from everywhere
 */
import { maskAddress, maskArgument, wrongType } from '@dsys/codec';
import type { Member } from './configuration.ts';

const HOST = /^(?:[a-z][a-z\d+.-]*:\/\/)?(?:[^@/]*@)?(\[[^\]]*\]|[^:/]*)/i;

/** Returns the host part of an address or URL. */
const hostOf = (address: string): string =>
  (HOST.exec(String(address))?.[1] ?? '').replace(/^\[|\]$/g, '').toLowerCase();

/** Matches the wildcard address: `0.0.0.0`, its IPv4-mapped form, or any notation of `::`. */
const isEveryInterface = (host: string): boolean => /^(?:::ffff:)?0\.0\.0\.0$|^[0:]*::[0:]*$|^(?:0+:){7}0+$/.test(host);

/**
 * Returns whether the address is a loopback or wildcard address, such as `localhost:7001`, `[::1]:7001` or
 * `0.0.0.0:7001`.
 */
export function isLocalAddress(address: string): boolean {
  const host = hostOf(address);
  return isEveryInterface(host) || /^(?:::ffff:)?127(?:\.\d{1,3}){3}$|^[0:]*:0*1$|^(?:.+\.)?localhost\.?$/.test(host);
}

/**
 * Returns the address to advertise to other nodes. A wildcard host such as `0.0.0.0` is replaced by the loopback
 * address, which is where connecting to it would lead. Other addresses are unchanged.
 */
export function advertisedAddress(address: string): string {
  const host = hostOf(address);
  if (!isEveryInterface(host)) return address;
  const own = host.includes('.') ? '127.0.0.1' : '::1';
  return address.replace(host, own);
}

/**
 * Detects a member list that mixes local and remote addresses, so that some members cannot reach others.
 *
 * @returns A message that names the affected members and the remedy, or `null` if there is no problem.
 */
export function checkAddresses(members: readonly Pick<Member, 'id' | 'address'>[]): string | null {
  if (!Array.isArray(members)) throw wrongType('members', 'an array of members', maskArgument(members));
  const own = members.filter(({ address }) => isLocalAddress(address));
  const remote = members.find(({ address }) => address !== '' && !isLocalAddress(address));
  if (own.length === 0 || remote === undefined) return null;
  const { id } = own[0]!;
  const names = own.map((member) => `${member.id} (${maskAddress(member.address)})`).join(', ');
  return `Only the local machine can reach ${names}, but ${remote.id} (${maskAddress(remote.address)}) may be on another machine. Use an address that all machines can reach: dsys raft add ${id}=HOST:PORT`;
}
