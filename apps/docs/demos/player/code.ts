/** A run as a test that one can paste. */

/** The program that replays what was done here. `from` is where a file of `apps/docs/test` imports the system from. */
export function testOf(
  { system, from, isFused }: { readonly system: string; readonly from: string; readonly isFused: boolean },
  actions: readonly string[],
  violation: string | null,
): string {
  const lines = actions.map((id) => `      [0, ${JSON.stringify(id)}],`);
  return `// In a clone of the repository, as apps/docs/test/my-run.test.ts
import { replay } from '@dsys/sim';
import { expect, test } from 'vitest';
import { ${system} } from '${from}';

test('${violation === null ? 'this schedule violates no invariant' : 'this schedule violates an invariant'}', () => {
  const { violation } = replay(${system}, {
    options: { fused: ${isFused}, clocks: {} },
    actions: [
${lines.join('\n')}
    ],
  }, { strict: true });
  expect(violation${violation === null ? ')' : '?.invariant)'}.${violation === null ? 'toBeNull()' : `toBe(${JSON.stringify(violation)})`};
});
`;
}
