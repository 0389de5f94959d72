/** The frozen releases and the locations of their vectors. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

export interface Commits {
  readonly commit: string;
  /** The commit that wrote the stored data, if that was frozen shortly before the release. */
  readonly dataCommit?: string;
}

/**
 * The commits of each release, oldest first. The first two releases had no version of their own, and the upgrade guide
 * calls both 0.0.0. The packages of 0.1.0 also still reported 0.0.0 at its commit.
 */
export const COMMITS = {
  '0.0.0-alpha': { commit: '35d365c8' },
  '0.0.0-beta': { commit: '89dfd511' },
  '0.1.0': { commit: '0ece5630' },
  '0.4.0': { commit: '64404c1f' },
  '0.5.0': { commit: '94422cc9', dataCommit: '2719a84a' },
  '0.6.0': { commit: '251002ed', dataCommit: '2a92511d' },
  '0.7.0': { commit: '943de70d' },
  '0.8.0': { commit: 'e72558ae' },
  '0.9.0': { commit: 'b903048a' },
  '0.10.0': { commit: 'a33e5788' },
  '0.11.0': { commit: '5ef8ec5e' },
  '0.11.10': { commit: '771bd299' },
} as const satisfies Record<string, Commits>;

export type Release = keyof typeof COMMITS;

export const RELEASES = Object.keys(COMMITS) as readonly Release[];

/** The directory that contains each release's vectors. */
export const VECTORS = Object.fromEntries(
  RELEASES.map((release) => [release, join(import.meta.dirname, 'vectors', release)]),
) as Readonly<Record<Release, string>>;

/** The file in a release's directory that contains the output of `listExports`. */
export const EXPORTS_FILE = 'exports.txt.gz';

/** Returns the lines of that file. It may omit the names that an earlier release's file has. */
export const frozenExports = (release: Release): string[] =>
  `${gunzipSync(readFileSync(join(VECTORS[release], EXPORTS_FILE)))}`.trimEnd().split('\n');
