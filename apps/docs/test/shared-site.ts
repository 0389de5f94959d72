/** All files of browser tests share the site, which is built and served once, and one Chromium. */
import { join } from 'node:path';
import { CHROMIUM, shareBrowser } from '@dsys/machine-kit';
import type { TestProject } from 'vitest/node';
import { serve } from '../build/serve.ts';

const SITE: string = join(import.meta.dirname, '../.vitepress/dist');
/** A path that it was not built for. */
const BASE = '/some/sub/path/';

declare module 'vitest' {
  interface ProvidedContext {
    /** The address of the site, and where its browser listens. */
    sharedSite: { readonly url: string; readonly browser: string };
  }
}

export default async function setup({ provide }: TestProject): Promise<(() => Promise<void>) | undefined> {
  // If Chromium is missing, the tests report that themselves.
  if (CHROMIUM.path === null) return undefined;
  const served = await serve({ folder: SITE, base: BASE, port: 0 });
  const browser = await shareBrowser();
  provide('sharedSite', { url: served.url, browser: browser.wsEndpoint() });
  return async () => {
    await browser.close();
    await served.close();
  };
}
