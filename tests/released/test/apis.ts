/** The code of the latest release, next to the current code. */
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import * as current from './api.ts';
import { readCompressed } from './archive.ts';
import { BUNDLE_FILE } from './releases.ts';

export type Api = typeof current;
export type Version = 'released' | 'current';
export const VERSIONS: readonly Version[] = ['released', 'current'];

export const apis: Readonly<Record<Version, Api>> = { released: loadBundle(), current };

function loadBundle(): Api {
  const file = join(newFolder('released-bundle-'), 'node.mjs');
  writeFileSync(file, readCompressed(BUNDLE_FILE));
  // `import` would pass the bundle through Vitest's transform.
  return createRequire(import.meta.url)(file) as Api;
}
