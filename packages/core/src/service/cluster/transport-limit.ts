/** The size limit of a NATS broker, which can fall while a service runs. */
import type { Transport } from '@dsys/transport';
import { NotApplied } from '../../replicated/errors.ts';

/** Returns the error for a call of `callBytes`, whose frame has `headerBytes` more, or null if the network can carry it. */
export type SizeRefusal = (callBytes: number, headerBytes: number) => NotApplied | null;

/** The part of `max_payload` that the NATS transport keeps for its own headers. */
const NATS_HEADER_BYTES = 1_024;

/** Two members of `NatsTransport`. Importing that type would bring its timers into code that has none. */
type MaybeNats = Transport & { readonly maxPayloadBytes?: number; keepFrameLimit?(): void };

/** Names the limit behind a `too-large`. */
export function describeLimit({ maxPayloadBytes }: MaybeNats): string {
  const broker = maxPayloadBytes === undefined ? '' : ` or the NATS broker's max_payload of ${maxPayloadBytes}`;
  return `the transport's maxFrameBytes${broker}`;
}

/**
 * Lets existing entries and snapshots replicate after the limit was lowered, and returns the check for new calls. Those
 * must fit the current limit, because a member that restarts adopts it, and could not send or receive them.
 */
export function followBrokerLimit(transport: MaybeNats): SizeRefusal {
  if (transport.keepFrameLimit === undefined) return () => null;

  transport.keepFrameLimit();
  return (callBytes, headerBytes) => {
    const maxPayload = transport.maxPayloadBytes!;
    const maxBytes = maxPayload - NATS_HEADER_BYTES - headerBytes;
    if (callBytes <= maxBytes) return null;
    return new NotApplied(
      'too-large',
      `The call has ${callBytes} bytes, but the NATS broker's max_payload of ${maxPayload} allows at most ${maxBytes}. Send less data per call, or raise max_payload and restart the members.`,
    );
  };
}
