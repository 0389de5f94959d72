/** Searches in a worker so that the page never blocks. A new request replaces the running search; null cancels it. */
import { type Found, Search, type Wanted } from './search.ts';

/** The messages to the page. */
export type FromWorker = { readonly found: Found } | { readonly failure: string };

const SLICE = 250;
let current = 0;

globalThis.onmessage = ({ data }: MessageEvent<Wanted | null>) => {
  const searchId = ++current;
  if (data === null) return;
  try {
    const search = new Search(data);
    const slice = (): void => {
      if (searchId !== current) return;
      const found = search.run(SLICE);
      postMessage({ found } satisfies FromWorker);
      if (!found.isDone) setTimeout(slice, 0);
    };
    slice();
  } catch (error) {
    postMessage({ failure: error instanceof Error ? error.message : String(error) } satisfies FromWorker);
  }
};
