import { peekEnvelope, sealEnvelope } from '../envelope.ts';
import type { ChecksummedPart } from './codec-under-test.ts';

const HEADER_BYTES = 16;

/** Gives the fuzzer access to the payload of `sealEnvelope`. Pass it as `inside`, together with `checksummed: true`. */
export const insideEnvelope: ChecksummedPart = {
  open(bytes) {
    const { payloadBytes } = headOf(bytes);
    return bytes.slice(HEADER_BYTES, HEADER_BYTES + payloadBytes);
  },
  seal(payload, original) {
    return sealEnvelope(headOf(original), payload);
  },
};

function headOf(bytes: Uint8Array): NonNullable<ReturnType<typeof peekEnvelope>> {
  const head = peekEnvelope(bytes);
  if (head === null) {
    throw new TypeError('insideEnvelope requires a codec that produces envelopes, but these bytes are not an envelope');
  }
  return head;
}
