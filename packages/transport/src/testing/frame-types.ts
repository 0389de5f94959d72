import { holds, inbox, numbered, settle, until } from './harness.ts';
import { sent } from './lifecycle.ts';
import type { CaseDraft } from './suite.ts';

/** Conformance tests for the frames that untyped code can pass. */
export const frameTypeCases: readonly CaseDraft[] = [
  {
    name: 'text and other values that are not bytes are refused as wrong-type, and the connection keeps working',
    of: 'checksTypes',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const received = inbox(b);
      const buffer = new ArrayBuffer(4);
      const views = [new DataView(buffer), Uint16Array.of(256), Float64Array.of(0.5), BigInt64Array.of(1n)];
      for (const value of ['text', '', 7, null, undefined, {}, { length: 4 }, ['a'], [256], buffer, ...views]) {
        const result = sent(a, 'b', value as Uint8Array);
        holds(
          result === 'wrong-type',
          'send refuses a value that is not bytes',
          `it returned ${result} for "${value}"`,
        );
      }

      sent(a, 'b', numbered(1, 10));
      await until(harness, () => received.length > 0, 'a frame arrives after a refused one');
      await settle(harness);
      holds(received.join() === 'a 1/10', 'no part of a refused value arrives', `got ${received.join()}`);
    },
  },
];
