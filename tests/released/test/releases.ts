/** The frozen releases and the locations of their vectors. */
import { fileURLToPath } from 'node:url';

/** A release, named by its commit, or by its version if its data was frozen before that commit existed. */
export type Release = '35d365c' | '89dfd511' | '0ece5630' | '64404c1f' | '0.5.0' | '94422cc9' | '0.6.0';

/** The directory that contains each release's vectors. */
export const VECTORS: Readonly<Record<Release, string>> = {
  '35d365c': fileURLToPath(new URL('vectors', import.meta.url)),
  '89dfd511': fileURLToPath(new URL('vectors/89dfd511', import.meta.url)),
  '0ece5630': fileURLToPath(new URL('vectors/0ece5630', import.meta.url)),
  '64404c1f': fileURLToPath(new URL('vectors/64404c1f', import.meta.url)),
  '0.5.0': fileURLToPath(new URL('vectors/0.5.0', import.meta.url)),
  '94422cc9': fileURLToPath(new URL('vectors/94422cc9', import.meta.url)),
  '0.6.0': fileURLToPath(new URL('vectors/0.6.0', import.meta.url)),
};

/** The file in a release's directory that contains the output of `listExports`. */
export const EXPORTS_FILE = 'exports.txt.gz';
