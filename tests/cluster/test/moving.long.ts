import { OPENSSL, testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import { quantile } from './kv-run.ts';
import { move } from './moving.ts';

testWith([OPENSSL], 'a cluster recovers from each of 20 simultaneous changes of all addresses', async () => {
  const tookMs = await move(20);
  console.log(`served again after ${quantile(tookMs, 0.5).toFixed()} ms, ${Math.max(...tookMs).toFixed()} at most`);
  expect(tookMs).toHaveLength(20);
});
