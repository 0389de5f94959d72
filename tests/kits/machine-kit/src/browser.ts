/** Launches Chromium and bundles programs for it. */
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { Browser, BrowserServer } from 'playwright-core';
import { CHROMIUM, pathOf } from './programs.ts';

const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export type { Browser };

/** For use inside of `describeWith([CHROMIUM], …)`. */
export async function openBrowser(): Promise<Browser> {
  const { chromium } = await import('playwright-core'); // Loaded lazily, because it is large and rarely needed.
  return chromium.launch({ executablePath: pathOf(CHROMIUM), args: FLAGS });
}

/** One browser for the tests of several files, which find it at its `wsEndpoint()`: see `joinBrowser`. */
export async function shareBrowser(): Promise<BrowserServer> {
  const { chromium } = await import('playwright-core');
  return chromium.launchServer({ executablePath: pathOf(CHROMIUM), args: FLAGS });
}

/** Closing it leaves the shared browser running. */
export async function joinBrowser(endpoint: string): Promise<Browser> {
  const { chromium } = await import('playwright-core');
  return chromium.connect(endpoint);
}

/** Bundles a program for a page or worker, without polyfills. It uses built packages unless `fromSources` is set. */
export async function bundleForBrowser(file: URL, { fromSources = false } = {}): Promise<string> {
  const built = await build({
    entryPoints: [fileURLToPath(file)],
    bundle: true,
    platform: 'browser',
    format: 'iife',
    conditions: fromSources ? ['@dsys/source'] : [],
    write: false,
    logLevel: 'silent',
  });
  return built.outputFiles[0]!.text;
}
