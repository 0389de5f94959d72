/**
 * The delivery contract as cases that need no test runner:
 *
 *     for (const { name, skipped, run } of transportCases({ capabilities, makeHarness, able }))
 *       if (skipped === null) test(name, run);
 *
 * Each case makes a harness of its own, so that none depends on another. A case that fails throws a `ConformanceError`
 * with the broken promise. Capabilities that a carrier doesn't declare are skipped, and belong in the carrier's README.
 */
import { wrongType } from '@dsys/codec';
import { boundCases } from './bounds.js';
import { connectionCases } from './connections.js';
import { frameCases } from './frames.js';
import type { HarnessAbility, TransportHarness } from './harness.js';
import { identityCases } from './identity.js';
import { lifeCases } from './lifecycle.js';

/** Promises that not every carrier can make. */
export interface TransportCapabilities {
  /** Control never waits behind bulk. */
  readonly lanes: boolean;
  /** A peer that reads nothing fills its queue, and `writable` waits for it. */
  readonly backPressure: boolean;
  /** No node can send under the id of another. */
  readonly authenticatedSender: boolean;
  /** When two nodes claim one id, the one with the higher (incarnation, boot) is let in. */
  readonly incarnations: boolean;
  /** The transport has `setPeers`. */
  readonly peers: boolean;
  /** A broken connection comes back, by itself or because its user makes a new one in `heal` of the harness. */
  readonly reconnects: boolean;
}

/** A test of one promise. */
export interface TransportCase {
  /** The promise as a sentence. */
  readonly name: string;
  /** Why the case doesn't apply: a capability is not declared. `null` when it applies. */
  readonly skipped: string | null;
  /** Resolves when the promise was kept. Rejects with a `ConformanceError`, or with another error that occurred. */
  run(): Promise<void>;
}

/** A case before the transport's capabilities are known. */
export interface CaseDraft {
  readonly name: string;
  /** The capability that it tests; without one, every transport must pass. */
  readonly of?: keyof TransportCapabilities;
  run(harness: TransportHarness): Promise<void>;
}

/** The transport to test. */
export interface TransportUnderTest {
  readonly capabilities: TransportCapabilities;
  /** Makes the harness of one case. */
  makeHarness(): TransportHarness | Promise<TransportHarness>;
  /** A harness that shows which optional methods it has. None is called. */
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
};

/** Returns the cases. Throws when a declared capability can't be tested with this harness. */
export function transportCases(subject: TransportUnderTest): TransportCase[] {
  for (const field of ['capabilities', 'able'] as const)
    if (typeof subject?.[field] !== 'object') throw wrongType(`subject.${field}`, 'an object', subject?.[field]);
  const { capabilities, makeHarness, able } = subject;
  for (const [capability, abilities] of Object.entries(NEEDS)) {
    const missing = abilities.filter((ability) => able[ability] === undefined);
    if (capabilities[capability as keyof TransportCapabilities] && missing.length > 0)
      throw new TypeError(`${capability} is declared, but the harness lacks ${missing.join(', ')} to test it`);
  }
  const drafts = [...frameCases, ...lifeCases, ...boundCases, ...connectionCases, ...identityCases];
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
