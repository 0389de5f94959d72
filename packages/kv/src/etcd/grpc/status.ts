/** gRPC's status codes, and the headers that carry a status or a deadline (grpc/grpc, doc/PROTOCOL-HTTP2.md). */

import { Buffer } from 'node:buffer';
import { BrandedError } from '@dsys/codec';

export const Status = {
  OK: 0,
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  ABORTED: 10,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16,
} as const;

/** A call ended with a status other than OK. */
export class GrpcError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/kv GrpcError';
  override readonly name: string = 'GrpcError';
  /** The gRPC status code. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

const MAX_MESSAGE_LENGTH = 1024;

/** Returns the value of `grpc-message`, in which everything but printable ASCII is percent-encoded. */
export const encodeStatusMessage = (message: string): string =>
  message
    .slice(0, MAX_MESSAGE_LENGTH)
    .replace(/[^ -$&-~]+|^ | $/g, (text) => Buffer.from(text).toString('hex').toUpperCase().replace(/../g, '%$&'));

/** Reads `grpc-message`. The protocol requires that an invalid encoding is tolerated. */
export const decodeStatusMessage = (header: string): string =>
  header.replace(/(?:%[\da-f]{2})+/gi, (text) => Buffer.from(text.replaceAll('%', ''), 'hex').toString());

const UNIT_MS: Record<string, number> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };

/** Reads `grpc-timeout`, and returns whole milliseconds, or `null` if it is malformed. */
export function parseTimeout(header: string): number | null {
  return /^\d{1,8}[HMSmun]$/.test(header) ? Math.ceil(Number.parseInt(header, 10) * UNIT_MS[header.at(-1)!]!) : null;
}

/** Returns the value of `grpc-timeout`, which has at most eight digits. */
export function formatTimeout(timeoutMs: number): string {
  const ms = Math.max(1, Math.ceil(timeoutMs));
  return ms < 1e8 ? `${ms}m` : `${Math.min(Math.ceil(ms / 1000), 1e8 - 1)}S`;
}
