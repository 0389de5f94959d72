/** Measures the work that waiters cause, independently of the machine's speed. */
import type { KvBackend } from '../../src/backend.ts';
import type { KvResponse } from '../../src/model.ts';

/** A range read visits all keys of its range, whatever its limit and filters. */
function keysVisitedBy(response: KvResponse): number {
  if (response.type === 'txn') return response.responses.reduce((sum, each) => sum + keysVisitedBy(each), 0);
  return response.type === 'range' ? Math.max(1, response.count) : 0;
}

/** Returns an `execute` that forwards to a backend, and the number of keys that its reads have visited. */
export function countReads(backend: KvBackend) {
  const reads = { keys: 0 };
  const execute: KvBackend['execute'] = async (request, options) => {
    const response = await backend.execute(request, options);
    reads.keys += keysVisitedBy(response);
    return response;
  };
  return { reads, execute };
}
