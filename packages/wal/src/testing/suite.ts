/** Conformance tests for `Storage`. Each test creates a separate harness, so the tests are independent. */
import { requireOptions, wrongType } from '@dsys/codec';
import type { HarnessAbility, StorageHarness } from './harness.ts';
import { logCases } from './log.ts';
import { snapshotCases } from './snapshots.ts';

/** One conformance test. */
export interface StorageCase {
  /** The guarantee under test, as a test title. */
  readonly name: string;
  /** The reason for skipping the test (a missing harness method), or `null` if it applies. */
  readonly skipped: string | null;
  /**
   * Runs the test. Rejects with a {@link ConformanceError} on a violation, or with any error that the storage or
   * harness throws.
   */
  run(): Promise<void>;
}

/** A case before the harness is known. */
export interface CaseDraft {
  readonly name: string;
  readonly needs: readonly HarnessAbility[];
  run(harness: StorageHarness): Promise<void>;
}

/**
 * Returns the conformance tests for a `Storage` implementation.
 *
 * @param makeHarness - Creates a new harness for each test.
 * @param abilities - A sample harness, used only to detect which optional methods exist. None of them is called.
 * @example
 * ```ts
 * import { type StorageHarness, storageCases } from '@dsys/wal/testing';
 *
 * declare function makeHarness(): Promise<StorageHarness>;
 * declare function test(name: string, run: () => Promise<void>): void;
 * for (const { name, skipped, run } of storageCases(makeHarness, await makeHarness())) {
 *   if (skipped === null) test(name, run);
 * }
 * ```
 */
export function storageCases(
  makeHarness: () => Promise<StorageHarness>,
  abilities: Pick<StorageHarness, HarnessAbility>,
): StorageCase[] {
  if (typeof makeHarness !== 'function') throw wrongType('makeHarness', 'a function', makeHarness);

  requireOptions(abilities);
  return [...logCases, ...snapshotCases].map(({ name, needs, run }) => {
    const missing = needs.filter((ability) => abilities[ability] === undefined);
    return {
      name,
      skipped: missing.length === 0 ? null : `the harness has no ${missing.join(', ')}`,
      async run() {
        const harness = await makeHarness();
        try {
          await run(harness);
        } finally {
          await harness.dispose?.();
        }
      },
    };
  });
}
