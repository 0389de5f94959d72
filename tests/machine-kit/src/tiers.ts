/**
 * Splits a test file into short and extended tests. `npm test` runs those defined with `test`.
 * `npm run test:long -- --extended` runs those defined with `extended`, which it finds through a companion file:
 *
 *     ring.built.ts       test('by mouse', …); extended('by keyboard', …)
 *     ring.extended.ts    import './ring.built.js';
 */
import { test as vitest } from 'vitest';

const none = Object.assign(() => undefined, { each: () => () => undefined }) as unknown as typeof vitest;

/** Whether the extended tests are running. Use it to guard a whole `describe` or its setup. */
export const isExtended: boolean = process.env['DSYS_SCALE'] !== undefined;

export const test: typeof vitest = isExtended ? none : vitest;
export const extended: typeof vitest = isExtended ? vitest : none;
