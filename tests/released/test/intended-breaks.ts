/**
 * Where the current code breaks programs of the latest release on purpose. Each entry needs its upgrade step in a
 * changeset. `docs/decisions/0190-compatibility.md` has the promises that such a break must respect.
 */

/** The documented names that no longer exist. */
export const REMOVED_NAMES: readonly RegExp[] = [];

/** The frozen programs that need an upgrade step, by their path in the archive. It is applied when they are unpacked. */
export const UPGRADE_STEPS: Readonly<Record<string, readonly [before: RegExp, after: string]>> = {};
