/** etcd's Lease service. */
import type { CallOptions, GrantOptions } from '../../backend.ts';
import type { Call, Handlers, ServerContext } from './handlers.ts';

/** With its default election timeout, etcd raises a shorter time to live to this one. */
const MIN_TTL_SECONDS = 2;
/** Maximum number of renewals of one stream that run at once. A client may renew thousands of leases on it. */
const MAX_RENEWALS = 64;

const optionsOf = ({ timeoutMs, signal }: Call): CallOptions => ({ timeoutMs, signal });

export function leaseHandlers({ member: { backend }, header }: ServerContext): Handlers {
  return {
    async LeaseGrant({ ID, TTL }, call) {
      const options: GrantOptions = { ...optionsOf(call), isImplicit: call.metadata?.isImplicitLease };
      const { id, ttlSeconds } = await backend.grantLease(Math.max(TTL, MIN_TTL_SECONDS), ID, options);
      return { header: header(), ID: id, TTL: ttlSeconds };
    },
    LeaseRevoke: async ({ ID }, call) => ({ header: header(await backend.revokeLease(ID, optionsOf(call))) }),
    async LeaseTimeToLive({ ID, keys }, call) {
      const status = await backend.leaseStatus(ID, keys, optionsOf(call));
      if (status === null) return { header: header(), ID, TTL: -1 };
      return { header: header(), ID, TTL: status.remainingSeconds, grantedTTL: status.ttlSeconds, keys: status.keys };
    },
    async LeaseLeases(_, call) {
      const ids = await backend.listLeases(optionsOf(call));
      return { header: header(), leases: ids.map((ID) => ({ ID })) };
    },
    LeaseKeepAlive(outbox, { signal }) {
      let answered: Promise<void> = Promise.resolve();
      let running = 0;
      return {
        // Renewals run concurrently, and are answered in the order of their requests.
        async receive({ ID }) {
          const renewed = Promise.all([backend.renewLease(ID, { signal }), answered]);
          running++;
          answered = renewed
            .then(
              ([ttl]) => outbox.send({ header: header(), ID, TTL: ttl ?? 0 }),
              (error) => outbox.end(error),
            )
            .finally(() => running--);
          if (running >= MAX_RENEWALS) await answered;
        },
        halfClose: () => void answered.then(() => outbox.end()),
      };
    },
  };
}
