import manifest from '@dsys/sim/package.json' with { type: 'json' };

/** Returns the version of this package, which all `@dsys` packages share. The build inlines the manifest. */
export const currentRelease = (): string => manifest.version;
