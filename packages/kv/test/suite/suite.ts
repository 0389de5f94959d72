/**
 * The tests that every implementation of `Kv` must pass: the embedded store, and the client against any server. They
 * use only keys under a prefix, but they compact the store, so do not run two suites on one store at the same time.
 */
import { afterEach, beforeEach, describe } from 'vitest';
import type { Kv } from '../../src/api/index.ts';
import { apiTests } from './api.ts';
import { primitiveTests } from './primitives.ts';
import { expiryTests, recipeTests } from './recipes.ts';
import { refusalTests } from './refusals.ts';
import { registrationTests } from './registrations.ts';
import { viewTests } from './views.ts';

export interface SuiteOptions {
  /** Opens a new `Kv` on the store. The suite closes it after each test, which must leave the store running. */
  open(): Promise<Kv>;
  /** Opens another `Kv` on the same store, for example through another member. The default is `open`. */
  openSecond?(): Promise<Kv>;
  /** The prefix of all keys. It must be unused. */
  readonly prefix?: string;
  /** Whether to include the test that waits about five seconds for a lease to expire. The default is true. */
  readonly withExpiry?: boolean;
}

/** The state of the current test. */
export interface Fixture {
  kv: Kv;
  other: Kv;
  /** Returns a key that only this test uses. */
  k(name: string): string;
}

/** Defines the tests. Call it inside a `describe` block. */
export function kvSuite({ open, openSecond = open, prefix = 'suite/', withExpiry = true }: SuiteOptions): void {
  let number = 0;
  const fixture = { k: (name: string) => `${prefix}${number}/${name}` } as Fixture;
  describe('Kv', () => {
    beforeEach(async () => {
      number++;
      fixture.kv = await open();
      fixture.other = await openSecond();
    });
    afterEach(async () => {
      await Promise.all([fixture.kv, fixture.other].map((kv) => kv.close({ drainTimeoutMs: 0 })));
    });
    apiTests(fixture);
    recipeTests(fixture);
    primitiveTests(fixture);
    refusalTests(fixture);
    registrationTests(fixture);
    viewTests(fixture);
    if (withExpiry) expiryTests(fixture);
  });
}
