/** The frozen releases and the locations of their vectors. */
import { join } from 'node:path';

/** The releases whose data is frozen, oldest first. The first two had no version of their own. */
export type Release =
  | '0.0.0-alpha'
  | '0.0.0-beta'
  | '0.1.0'
  | '0.4.0'
  | '0.5.0'
  | '0.6.0'
  | '0.7.0'
  | '0.8.0'
  | '0.9.0'
  | '0.10.0'
  | '0.11.0'
  | '0.11.10'
  | '0.12.0'
  | '0.13.0';

/** The only release whose code is frozen too. */
export const LATEST: Release = '0.13.0';
export const LATEST_COMMIT = 'e1c79191c';

/** The highest format level of the latest release, and its highest format version of PBFT. */
export const RELEASED_LEVEL = 8;
export const RELEASED_PBFT_VERSION = 6;

/** The lower levels, and versions of PBFT with transactions, at which an option can hold a cluster of the latest release. */
export const HELD_LEVELS: readonly number[] = [7];
export const HELD_PBFT_VERSIONS: readonly number[] = [5];

/** Number of runnable programs in the latest release's docs. */
export const PAGE_PROGRAMS = 308;

const VECTORS = join(import.meta.dirname, 'vectors');

export const dataFolderOf = (release: Release): string => join(VECTORS, release, 'data');

/** `api.ts`, bundled with the latest release's packages. */
export const BUNDLE_FILE: string = join(VECTORS, LATEST, 'node.mjs.br');
/** The latest release's examples, and the programs in its docs. */
export const PROGRAMS_FILE: string = join(VECTORS, LATEST, 'programs.tar.br');
/** The names that the latest release's reference shows. */
export const NAMES_FILE: string = join(VECTORS, LATEST, 'names.txt.br');

/** The directory into which the programs are unpacked. Git ignores it. */
export const UNPACKED: string = join(VECTORS, '.programs', LATEST);
