/** The resolver that all outgoing connections share, because they share libuv's thread pool. */
import { DnsResolver, type OnAddresses } from '../dns-resolver.ts';
import { builtin } from './node-modules.ts';
import { thisMachine } from './this-machine.ts';

/** A client may be unable to check who answers, so it prefers a slow lookup to addresses that are older than this. */
const MAX_ADDRESS_AGE_MS = 30_000;

export const systemResolver: DnsResolver = /* @__PURE__ */ new DnsResolver(thisMachine, systemLookup);

function systemLookup(host: string, done: OnAddresses): void {
  const fail = (cause: Error): void => {
    // The copy keeps `code` and `syscall`, which prove to a client that nothing was sent.
    done(Object.assign(new Error(`the DNS lookup failed: ${cause.message}`), cause), []);
  };

  try {
    builtin('node:dns').lookup(host, { all: true }, (error, found) => {
      if (error) return fail(error);
      const addresses = found.map(({ address }) => address);
      done(null, addresses);
    });
  } catch (error) {
    queueMicrotask(() => fail(error as Error));
  }
}

/**
 * A replacement for `dns.lookup`, for the `lookup` option of sockets and HTTP agents.
 *
 * @internal
 */
export function sharedLookup(
  host: string,
  options: { readonly all?: boolean | undefined },
  done: (error: Error | null, found: string | { address: string; family: number }[], family?: number) => void,
): void {
  const onAddresses: OnAddresses = (error, addresses) => {
    const found = addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 }));
    if (options.all || found[0] === undefined) {
      done(error, found);
    } else {
      done(null, found[0].address, found[0].family);
    }
  };
  systemResolver.lookup(host, onAddresses, MAX_ADDRESS_AGE_MS);
}

/**
 * Returns the message for a connection that has timed out during its DNS lookup, or null if DNS is not the cause.
 *
 * @internal
 */
export const dnsDelayOf = (host: string): string | null => systemResolver.delayOf(host);
