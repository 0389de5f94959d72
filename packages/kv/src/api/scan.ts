import type { ReadOptions } from '../backend.ts';
import type { KeyValue, RangeRequest, RangeResponse } from '../model.ts';
import type { Backend } from './context.ts';
import { Entry } from './entry.ts';
import { rangeAfter } from './requests.ts';

export const DEFAULT_PAGE_SIZE = 1000;

/** Reads a range in pages. All pages are read at the revision of the first one, which each response reports. */
export async function* pagesOf(
  backend: Backend,
  request: RangeRequest,
  pageSize: number,
  options: ReadOptions | undefined,
): AsyncGenerator<RangeResponse, void> {
  let remaining = request.limit ?? Number.POSITIVE_INFINITY;
  for (let next = request; ;) {
    const page: RangeResponse = await backend.execute({ ...next, limit: Math.min(pageSize, remaining) }, options);
    const revision = next.revision ?? page.revision;
    const last: KeyValue | undefined = page.entries.at(-1);
    remaining -= page.entries.length;
    yield { ...page, revision };
    if (!page.more || last === undefined || remaining === 0) return;
    next = { ...next, ...rangeAfter(next, last.key, next.descending), revision };
  }
}

export async function* scanEntries(...args: Parameters<typeof pagesOf>): AsyncGenerator<Entry, void> {
  for await (const { entries } of pagesOf(...args)) for (const stored of entries) yield new Entry(stored);
}
