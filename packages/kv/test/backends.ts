/** Lets several `Kv` objects share one member, and lets tests replace some of its methods. */
import type { KvBackend } from '../src/backend.ts';

/** Returns a backend that forwards to another one, but does not close it. */
export const borrow = (backend: KvBackend, changes: Partial<KvBackend> = {}): KvBackend => ({
  execute: (request, options) => backend.execute(request, options),
  compact: (...args) => backend.compact(...args),
  watch: (...args) => backend.watch(...args),
  grantLease: (...args) => backend.grantLease(...args),
  renewLease: (...args) => backend.renewLease(...args),
  revokeLease: (...args) => backend.revokeLease(...args),
  leaseStatus: (...args) => backend.leaseStatus(...args),
  listLeases: (...args) => backend.listLeases(...args),
  close: async () => {},
  ...changes,
});
