import { outOfRange, wrongType } from '@dsys/codec';
import { optionsOrIndex } from '../protocol/options-or-index.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import { ProtocolLawBroken } from './conformance-error.ts';
import { PROPERTIES } from './properties.ts';
import type { ProtocolUnderTest } from './protocol-under-test.ts';

/** One conformance test. */
export interface ProtocolCase {
  /** The property that it checks, for use as a test title. */
  readonly name: string;
  /**
   * Runs the test.
   *
   * @throws ProtocolLawBroken for the first seed that violates the property.
   */
  run(): void;
}

/** Options of {@link protocolCases}. */
export interface ProtocolCaseOptions {
  /**
   * The first seed, a non-negative integer.
   *
   * @defaultValue 1
   */
  readonly seed?: number;
  /**
   * Number of seeds per test. For a small protocol, ten seeds take some tens of milliseconds.
   *
   * @defaultValue 10
   */
  readonly seeds?: number;
}

/**
 * Returns conformance tests for a protocol, for any test runner. Each test runs its own small simulations and checks
 * one property. A simulation that violates a different property stops there, and that property's test reports it.
 *
 * @throws RangeError if an option is out of range.
 * @example
 * ```ts
 * import type { Protocol, ProtocolTypes } from '@dsys/core';
 * import { protocolCases } from '@dsys/core/testing';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * declare function test(name: string, run: () => void): void;
 * for (const { name, run } of protocolCases({ protocol, options: (nodes, id) => ({ nodes, id }) })) test(name, run);
 * ```
 */
export function protocolCases<V extends ProtocolTypes>(
  subject: ProtocolUnderTest<V>,
  options: ProtocolCaseOptions = {},
): ProtocolCase[] {
  if (typeof subject?.protocol?.recover !== 'function') {
    throw wrongType('subject', 'an object with a protocol', subject);
  }

  const { seed = 1, seeds = 10 } = optionsOrIndex('protocolCases', options, { seed: true, seeds: true });
  const { nodeCount = 3 } = subject;
  if (!(Number.isInteger(nodeCount) && nodeCount >= 1 && nodeCount <= 7)) {
    throw outOfRange('nodeCount', 'an integer 1..7', nodeCount);
  }
  if (!(Number.isInteger(seeds) && seeds >= 1)) throw outOfRange('seeds', 'an integer from 1', seeds);

  // A non-numeric seed would run nothing and pass.
  const last = Number.MAX_SAFE_INTEGER - seeds;
  if (!(Number.isInteger(seed) && seed >= 0 && seed <= last)) throw outOfRange('seed', `an integer 0..${last}`, seed);

  return PROPERTIES.map(({ id, name, check }) => ({
    name,
    run() {
      for (let each = seed; each < seed + seeds; each++) {
        for (const { fault } of check(subject, each)) {
          if (fault?.property === id) throw new ProtocolLawBroken(name, fault.what, each, fault.cause);
        }
      }
    },
  }));
}
