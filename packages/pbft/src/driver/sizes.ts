import { outOfRange } from '@dsys/codec';
import type { Transport } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { type Cluster, largestMessageBytes } from '../cluster.ts';

/**
 * Throws a `RangeError` if the transport or storage cannot hold the cluster's largest message. An oversized message
 * would never be sent, so a view change could never finish.
 */
export function checkSizes(cluster: Cluster, transport: Transport, storage: Storage): void {
  const minBytes = largestMessageBytes(cluster);
  const of = { 'transport.maxFrameBytes': transport?.maxFrameBytes, 'storage.maxRecordBytes': storage?.maxRecordBytes };
  for (const [option, value] of Object.entries(of)) {
    if (value < minBytes) {
      throw outOfRange(option, `at least ${minBytes} for this cluster's windowSlots and batchBytes`, value);
    }
  }
}
