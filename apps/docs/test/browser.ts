/**
 * Opens a page of the built site in Debian's Chromium. Any console output or request to another host fails the test.
 */
import { joinBrowser } from '@dsys/machine-kit';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { expect, inject } from 'vitest';
import type {} from './shared-site.ts';

export interface Site {
  readonly browser: Browser;
  /** Address of the site, under a path that it was not built for. */
  readonly url: string;
  close(): Promise<void>;
}

/** The site and the browser that all files share: see `shared-site.ts`. */
export async function openSite(): Promise<Site> {
  const { url, browser: endpoint } = inject('sharedSite');
  const browser = await joinBrowser(endpoint);
  return { browser, url, close: () => browser.close() };
}

export interface Watched {
  readonly page: Page;
  /** Paths asked for, below the site's address. */
  readonly requests: readonly string[];
  /**
   * Closes the page. Fails if it logged to the console, threw, contacted another host, or sent more than a file name.
   */
  close(): Promise<void>;
}

/** A new, empty profile with one page. */
export async function openPage({ browser, url }: Site, options: BrowserContextOptions = {}): Promise<Watched> {
  const context = await browser.newContext({ viewport: { width: 1400, height: 900 }, ...options });
  // Less than a test has, so that the failure names what was waited for.
  context.setDefaultTimeout(300_000);
  const page = await context.newPage();
  const said: string[] = [];
  const foreign: string[] = [];
  const sent: string[] = [];
  const requests: string[] = [];
  page.on('console', (message) => said.push(`${message.type()}: ${message.text()}`));
  page.on('pageerror', (error) => said.push(`thrown: ${error.message}`));
  page.on('requestfailed', (request) => {
    const why = request.failure()?.errorText;
    // 'csp' is how a script fails with JavaScript disabled. Aborted requests were in flight during navigation.
    if (why !== 'csp' && why !== 'net::ERR_ABORTED') said.push(`failed: ${request.url()} ${why}`);
  });
  page.on('response', (response) => {
    if (response.status() >= 400) said.push(`${response.status()}: ${response.url()}`);
  });
  context.on('request', (request) => {
    if (request.url().startsWith(url)) requests.push(request.url().slice(url.length));
    else if (!/^(data|blob):/.test(request.url())) foreign.push(request.url());
    const asksForFile = request.method() === 'GET' && request.postDataBuffer() === null && !request.url().includes('?');
    if (!request.isNavigationRequest() && !asksForFile) sent.push(`${request.method()} ${request.url()}`);
  });
  return {
    page,
    requests,
    async close() {
      await context.close();
      expect(said, 'what the page said on the console').toEqual([]);
      expect(foreign, 'requests to other hosts').toEqual([]);
      expect(sent, 'requests that carry something').toEqual([]);
    },
  };
}

/** Opens a page of the site and waits until it is alive: hydrated, its demo loaded. Widgets load on scrolling. */
export async function visit(page: Page, url: string): Promise<void> {
  await page.goto(url);
  await page.waitForFunction(() => '__vue_app__' in (document.querySelector('#app') ?? {}));
  await page.waitForSelector(':not(.widget) > .kit-place.waiting', { state: 'detached' });
}

/** The same, with a clock that moves only by `page.clock.runFor`: a busy machine misses no moment. */
export async function visitWithoutTime(page: Page, url: string): Promise<void> {
  await page.clock.install();
  await visit(page, url);
  const aMinuteLater = (await page.evaluate(() => Date.now())) + 60_000;
  await page.clock.pauseAt(aMinuteLater);
}

/** Presses Play by keyboard, and moves the clock of `visitWithoutTime` until Play has stopped and takes another press. */
export async function pressPlay(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Play' }).press('Enter');
  const pause = page.getByRole('button', { name: 'Pause' });
  for (let seconds = 0; seconds < 60 && (await pause.isVisible()); seconds++) await page.clock.runFor(1_000);
  await page.clock.runFor(1_000);
}

/** Opens every part of a demo that opens on demand. */
export const openParts = (page: Page): Promise<void> =>
  page.evaluate(() => {
    for (const part of document.querySelectorAll<HTMLDetailsElement>('.kit-more')) part.open = true;
  });

/** How far the page is wider than its window, in pixels. */
export const overflow = (page: Page): Promise<number> =>
  page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);

/** The text of an element as a reader sees it: without what is hidden. */
export const textOf = (page: Page, selector: string): Promise<string> => page.locator(selector).first().innerText();
