/**
 * Splits a test file into short and extended tests. `npm test` runs those defined with `test`.
 * `npm run test:long -- --extended` runs those defined with `extended`, which it finds through a companion file:
 *
 *     ring.test.ts        test('ten keys', …); extended('a million keys', …)
 *     ring.extended.ts    import './ring.test.js';
 */
import { test as vitest } from 'vitest';

const none = Object.assign(() => undefined, { each: () => () => undefined }) as unknown as typeof vitest;

/** Whether the extended tests are running. Use it to guard a whole `describe` or its setup. */
export const isExtended: boolean = process.env['DSYS_SCALE'] !== undefined;

export const test: typeof vitest = isExtended ? none : vitest;
export const extended: typeof vitest = isExtended ? vitest : none;
