/** The backend of a namespace. It adds a prefix to the keys of every request, and removes it from every result. */
import { isOpenEnded, isSingleKey, prefixRange } from '../keys.ts';
import type { Change, KeyRange, KeyValue, KvRequest, KvResponse, ResponseTo } from '../model.ts';
import type { Backend } from './context.ts';

export function prefixed(backend: Backend, prefix: Uint8Array): Backend {
  const prefixEnd = prefixRange(prefix).end;

  function outerKey(key: Uint8Array): Uint8Array {
    const joined = new Uint8Array(prefix.length + key.length);
    joined.set(prefix);
    joined.set(key, prefix.length);
    return joined;
  }

  function outerRange<R extends KeyRange>(range: R): R {
    const key = outerKey(range.key);
    if (isSingleKey(range)) return { ...range, key };
    return { ...range, key, end: isOpenEnded(range) ? prefixEnd : outerKey(range.end!) };
  }

  function outerRequest(request: KvRequest): KvRequest {
    if (request.type !== 'txn') return outerRange(request);
    return {
      type: 'txn',
      compare: request.compare.map(outerRange),
      success: request.success.map(outerRequest),
      failure: request.failure.map(outerRequest),
    };
  }

  const innerEntry = (entry: KeyValue): KeyValue => ({ ...entry, key: entry.key.subarray(prefix.length) });

  const innerChange = ({ type, entry, previous }: Change): Change => ({
    type,
    entry: innerEntry(entry),
    previous: previous && innerEntry(previous),
  });

  function innerResponse(response: KvResponse): KvResponse {
    switch (response.type) {
      case 'range':
        return { ...response, entries: response.entries.map(innerEntry) };
      case 'put':
        return { ...response, previous: response.previous && innerEntry(response.previous) };
      case 'delete':
        return { ...response, previous: response.previous.map(innerEntry) };
      case 'txn':
        return { ...response, responses: response.responses.map(innerResponse) };
    }
  }

  return {
    ...backend,
    execute: (request, options) =>
      backend.execute(outerRequest(request), options).then(innerResponse) as Promise<ResponseTo<typeof request>>,
    async watch(request, options) {
      const stream = await backend.watch(outerRange(request), options);
      return {
        async next() {
          const batch = await stream.next();
          return batch && { revision: batch.revision, changes: batch.changes.map(innerChange) };
        },
        close: () => stream.close(),
      };
    },
  };
}
