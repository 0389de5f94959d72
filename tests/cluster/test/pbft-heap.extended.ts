/** The heap of four lightly loaded PBFT members, which share this process and run in virtual time. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { WideArea } from '@dsys/scenario-kit/wide-area';
import { expect, onTestFinished, test } from 'vitest';
import { useRealKeys, useSymbolicKeys } from '../../../packages/pbft/sim/service/symbolic-keys.ts';
import { startPbft } from './distance/clusters.ts';

function heapBytesPerMember(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed / 4;
}

test('with one call at a time, the heap of a member levels off within 20 MB of its start', () => {
  useSymbolicKeys();
  onTestFinished(useRealKeys);
  const area = new WideArea(1);
  return area.run(async () => {
    const { client } = await startPbft(area);
    const start = heapBytesPerMember();

    /** The heap falls at checkpoints, so it takes several samples. */
    async function peakDuring(calls: number): Promise<number> {
      let peak = 0;
      for (let i = 1; i <= calls; i++) {
        await client.call.put('key', Uint8Array.of(1));
        if (i % 500 === 0) peak = Math.max(peak, heapBytesPerMember());
      }
      return peak;
    }

    const [first, second] = [await peakDuring(4_000), await peakDuring(4_000)];
    expect(second - start).toBeLessThan(20e6);
    // Keeping every signature would take about 3 kB per call.
    expect((second - first) / 4_000).toBeLessThan(1_000);
  });
});
