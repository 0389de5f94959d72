/** A member that votes correctly, but tells the same lies in its replies and in the snapshots that it serves. */
import type { Transport } from '@dsys/transport';
import { MemoryDisk } from '@dsys/wal';
import type { Cluster } from '../../src/cluster.ts';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import { FAILURE_MARKER } from '../../src/service/replicated/signed-results.ts';

/** The liar replaces this word wherever a result or an error has it. */
export const TRUTH = 'honest';
const LIE = 'forged';
/** The liar's text for every failure. It fits in the place of the marker in a snapshot. */
export const FALSE_ERROR = LIE.padEnd(FAILURE_MARKER.message.length, '!');

function falsified(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.from(bytes);
  for (const [truth, lie] of [
    [TRUTH, LIE],
    [FAILURE_MARKER.message, FALSE_ERROR],
  ] as const)
    for (let at = copy.indexOf(truth); at !== -1; at = copy.indexOf(truth, at)) copy.write(lie, at);
  return copy;
}

function snapshotChecksum(bytes: Uint8Array): string {
  const { snapshots } = new MemoryDisk();
  snapshots.begin('false');
  snapshots.write('false', bytes);
  return snapshots.finish('false').checksum;
}

function rewriting(transport: Transport, rewrite: (frame: Uint8Array) => Uint8Array): Transport {
  const send = transport.send.bind(transport);
  transport.send = (to, frame, lane) => send(to, rewrite(frame), lane);
  return transport;
}

export const withFalseReplies = (transport: Transport): Transport => rewriting(transport, falsified);

/** A false snapshot of one chunk has the right size and a matching checksum, so only its digest exposes it. */
export const withFalseSnapshots = (transport: Transport, cluster: Cluster, onLie: () => void): Transport =>
  rewriting(transport, (frame) => {
    const message = decodeMessage(cluster, frame);
    if (message.type !== 'state') return frame;
    const bytes = falsified(message.bytes);
    if (Buffer.compare(bytes, message.bytes) !== 0) onLie();
    return encodeMessage(cluster, { ...message, bytes, checksum: snapshotChecksum(bytes) });
  });
