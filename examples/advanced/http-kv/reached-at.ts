/**
 * A node's bind address can differ from its advertised address. In a container it binds to `0.0.0.0`, peers use the
 * container's address, and clients use a published port under yet another host name.
 */
import { isLocalAddress } from '@dsys/raft';
import type { Node } from './protocols.ts';

/** `10.0.0.1:7001` or `[::1]:7001`. */
export function hostAndPort(address: string): { readonly host: string; readonly port: number } {
  const at = address.lastIndexOf(':');
  return { host: address.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(address.slice(at + 1)) };
}

/**
 * Returns the client URL of another member, or null if it is unknown. For a member on the local machine, the URL reuses
 * `askedHost`, the client's `Host` header.
 */
export function clientUrl(node: Node, member: string, askedHost = '', scheme = 'http'): string | null {
  const { members, peers } = node.status();
  const known = [...peers, ...(members?.voters ?? []), ...(members?.learners ?? [])]; // the transport's address is more recent than the one in the log
  const address = known.find(({ id }) => id === member)?.address;
  if (address === undefined || address === '') return null;
  const { host, port } = hostAndPort(address);
  const asked = `http://${askedHost}`;
  if (isLocalAddress(address))
    return URL.canParse(asked) ? `${scheme}://${new URL(asked).hostname}:${port + 1000}` : null;
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port + 1000}`;
}
