/** The install instructions before and after the first release, and the conversion of a page from one to the other. */
import type { Settings } from './settings.ts';

/** The documented commands, without their package names. */
export const INSTALL_COMMANDS: Readonly<Record<Settings['installFrom'], string>> = {
  clone: 'node /path/to/dsys/scripts/add.mjs',
  npm: 'npm install',
};

/** From this heading on, the guide on installing describes the alternatives to npm, whatever the setting. */
const ALTERNATIVES = /^## From a clone$/m;

/** A whole paragraph that starts with these words, and the blank line after it. */
const NOT_ON_NPM = /^The packages are not on npm yet(?:.+\r?\n)+(?:\r?\n)?/gm;

/** Whether a file is a page that may give install instructions. */
export function isPage(file: string): boolean {
  return /\.(?:md|vue)$/.test(file) && !file.includes('/vectors/');
}

/** Returns the start of a page, up to the alternatives if it has any. */
export function withoutAlternatives(page: string): string {
  return page.split(ALTERNATIVES)[0]!;
}

/** Rewrites a page's install instructions for packages that are on npm. */
export function withNpmInstall(page: string): string {
  const start = withoutAlternatives(page);
  const rewritten = start
    .replace(NOT_ON_NPM, '')
    .replaceAll(`${INSTALL_COMMANDS.clone} --use npm`, INSTALL_COMMANDS.npm)
    .replaceAll(INSTALL_COMMANDS.clone, INSTALL_COMMANDS.npm);
  return rewritten + page.slice(start.length);
}
