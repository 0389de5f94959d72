/** PBFT as the subject of the protocol conformance tests. Checkpoints are frequent, so that the tests reach them. */
import { below, type Random } from '@dsys/core';
import type { ProtocolUnderTest } from '@dsys/core/testing';
import { nodeIds } from '@dsys/scenario-kit/conformance';
import { encodeRequest, type PbftTypes, pbft, UNSIGNED } from '../src/index.ts';

export const subject: ProtocolUnderTest<PbftTypes> = {
  protocol: pbft({
    name: 'laws',
    replicas: nodeIds(4).map((id, i) => ({ id, publicKey: `${i}`.padStart(64, '0') })),
    checkpointSlots: 4,
  }),
  nodeCount: 4,
  options: () => ({ viewChangeTimeoutMs: 200, resendMs: 50, pipeline: 1 }),
  command(random: Random) {
    const operation = Uint8Array.from({ length: below(random, 9) }, () => below(random, 256));
    const client = `c${below(random, 1_000)}`;
    return encodeRequest({ client, timestamp: below(random, 1_000_000), operation, signature: UNSIGNED });
  },
};
