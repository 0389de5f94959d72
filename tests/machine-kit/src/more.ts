/**
 * Splits a test file into regular and extended tests. `npm test` runs those defined with `test`. `npm run test:long --
 * --more` runs those defined with `more`, which it finds through a companion file:
 *
 *     ring.built.ts              test('by mouse', …); more('by keyboard', …)
 *     ring.more.long.ts          import './ring.built.js';
 */
import { test as made } from 'vitest';

const none = Object.assign(() => undefined, { each: () => () => undefined }) as unknown as typeof made;

/** Whether the extended tests are running. Use it to guard a whole `describe` or its setup. */
export const isMore: boolean = process.env['DSYS_SCALE'] !== undefined;

export const test: typeof made = isMore ? none : made;
export const more: typeof made = isMore ? made : none;
