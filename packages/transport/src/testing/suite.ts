/** Assembles the conformance tests. Each test creates a separate harness, so the tests are independent. */
import { wrongType } from '@dsys/codec';
import { boundCases } from './bounds.ts';
import { connectionCases } from './connections.ts';
import { flushCases } from './flush.ts';
import { frameTypeCases } from './frame-types.ts';
import { frameCases } from './frames.ts';
import type { HarnessAbility, TransportHarness } from './harness.ts';
import { identityCases } from './identity.ts';
import { lifecycleCases } from './lifecycle.ts';

/** Optional guarantees that a transport can declare. */
export interface TransportCapabilities {
  /** Bulk frames never block control frames. */
  readonly lanes: boolean;
  /** A stalled peer fills its queue, and `writable` waits until it reads again. */
  readonly backPressure: boolean;
  /** No node can impersonate another. */
  readonly authenticatedSender: boolean;
  /** If two processes use one ID, only the one with the higher (incarnation, boot) is admitted. */
  readonly incarnations: boolean;
  /** The transport has `setPeers`. */
  readonly peers: boolean;
  /** A broken connection is re-established, either automatically or by the harness's `heal`. */
  readonly reconnects: boolean;
  /** `send` returns `wrong-type` for a value that is not bytes. If this is omitted, its test is not listed. */
  readonly checksTypes?: boolean;
  /** The transport has `flushAndClose`. If this is omitted, its tests are not listed. */
  readonly flushes?: boolean;
}

/** One conformance test. */
export interface TransportCase {
  /** The guarantee under test, as a test title. */
  readonly name: string;
  /** The reason for skipping the test (an undeclared capability), or `null` if it applies. */
  readonly skipped: string | null;
  /**
   * Runs the test. Rejects with a {@link ConformanceError} on a violation, or with any error that the transport or
   * harness throws.
   */
  run(): Promise<void>;
}

/** A test definition, independent of the transport's capabilities. */
export interface CaseDraft {
  readonly name: string;
  /** The capability under test. If it is omitted, the test applies to every transport. */
  readonly of?: keyof TransportCapabilities;
  run(harness: TransportHarness): Promise<void>;
}

/** The transport to test. */
export interface TransportUnderTest {
  /** The optional guarantees that the transport provides. */
  readonly capabilities: TransportCapabilities;
  /** Creates a new harness for each test. */
  makeHarness(): TransportHarness | Promise<TransportHarness>;
  /** A sample harness, used only to detect which optional methods exist. None of them is called. */
  readonly able: Pick<TransportHarness, HarnessAbility>;
}

/** The methods that the harness needs for each capability. */
const NEEDS: Readonly<Record<keyof TransportCapabilities, readonly HarnessAbility[]>> = {
  lanes: ['stall'],
  backPressure: ['stall'],
  authenticatedSender: ['openImpostor'],
  incarnations: ['openLife'],
  peers: ['addresses'],
  reconnects: ['cut', 'heal'],
  checksTypes: [],
  flushes: ['stall', 'cut'],
};

/**
 * Returns the conformance tests for a transport. Tests of undeclared capabilities are marked as skipped.
 *
 * @throws TypeError if the harness has no method for testing a declared capability.
 * @example
 * ```ts
 * import { type TransportUnderTest, transportCases } from '@dsys/transport/testing';
 *
 * declare const subject: TransportUnderTest;
 * declare function test(name: string, run: () => Promise<void>): void;
 * for (const { name, skipped, run } of transportCases(subject)) if (skipped === null) test(name, run);
 * ```
 */
export function transportCases(subject: TransportUnderTest): TransportCase[] {
  for (const field of ['capabilities', 'able'] as const) {
    if (typeof subject?.[field] !== 'object') throw wrongType(`subject.${field}`, 'an object', subject?.[field]);
  }

  const { capabilities, makeHarness, able } = subject;
  for (const [capability, abilities] of Object.entries(NEEDS)) {
    const missing = abilities.filter((ability) => able[ability] === undefined);
    if (capabilities[capability as keyof TransportCapabilities] && missing.length > 0) {
      throw new TypeError(
        `${capability} is declared, but testing it requires these harness methods: ${missing.join(', ')}`,
      );
    }
  }

  const drafts = [...frameCases, ...lifecycleCases, ...boundCases, ...connectionCases, ...identityCases];
  if (capabilities.checksTypes !== undefined) drafts.push(...frameTypeCases);
  if (capabilities.flushes !== undefined) drafts.push(...flushCases);

  return drafts.map(({ name, of, run }) => ({
    name,
    skipped: of === undefined || capabilities[of] ? null : `${of} is not declared`,
    async run() {
      const harness = await makeHarness();
      try {
        await run(harness);
      } finally {
        await harness.dispose?.();
      }
    },
  }));
}
