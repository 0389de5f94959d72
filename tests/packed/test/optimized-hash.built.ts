/** V8 has miscompiled functions that take strings, bytes and numbers, so this test runs ours as optimized code. */
import { expect, test } from 'vitest';
import { succeed } from './tools.ts';

/** V8's intrinsics compile the function at a fixed point, so the result does not depend on timing. */
const PROGRAM = `
import { hashedLanes } from '@dsys/hash';
const lanes = new Uint32Array(2);
function hashAll() {
  const hashes = [];
  for (let i = 0; i < 50; i++) {
    for (const key of ['abc', Buffer.alloc(16), 7]) {
      hashedLanes(key, lanes);
      hashes.push(...lanes);
    }
  }
  return hashes;
}
%PrepareFunctionForOptimization(hashedLanes);
const interpreted = hashAll();
%OptimizeFunctionOnNextCall(hashedLanes);
console.log(JSON.stringify({ interpreted, optimized: hashAll() }));`;

test('hashedLanes keeps its results when it is optimized for strings, bytes and small integers', async () => {
  const args = ['--allow-natives-syntax', '--input-type=module', '--eval', PROGRAM];
  const { interpreted, optimized } = JSON.parse(await succeed(process.execPath, args, { cwd: import.meta.dirname }));
  expect(optimized).toEqual(interpreted);
});
