/** The interface between the services and the two transports, gRPC and the JSON gateway. */
import type { KvMember } from '../../driver/kv-member.ts';
import type { METHODS, MessageInit, MethodName, RequestOf, ResponseInitOf } from '../proto/index.ts';

/** The etcd version that the server reports. Clients choose URL paths and features by it. */
export const ETCD_VERSION = '3.5.18';

/** The state that all handlers of a server share. */
export interface ServerContext {
  readonly member: KvMember;
  /** The URLs at which clients reach this server. */
  readonly clientUrls: readonly string[];
  /** Returns a response header. The revision defaults to the member's latest. */
  header(revision?: number): MessageInit<'ResponseHeader'>;
}

/** One call. */
export interface Call {
  /** The client's `grpc-timeout`, if it sent one. */
  readonly timeoutMs: number | undefined;
  /** The gRPC metadata `IMPLICIT_LEASE` and `STATUS_OF`. The JSON gateway passes none. */
  readonly metadata?: { readonly isImplicitLease: boolean; readonly statusOf: unknown } | undefined;
  /** Aborts when the call ends for any reason. It is created on first use. */
  readonly signal: AbortSignal;
  /** Whether `signal` has aborted, without creating it. */
  readonly hasEnded: boolean;
}

/** The sending half of a bidirectional call. */
export interface Outbox<T> {
  /** Whether the client has yet to read earlier messages. */
  readonly isFull: boolean;
  /** Sends a message, even if `isFull` is set. It does nothing once the call has ended. */
  send(message: T): void;
  /** Resolves when the client has caught up, or the call has ended. */
  drained(): Promise<void>;
  /** Ends the call, with the status OK unless there is an error. */
  end(error?: unknown): void;
}

/** The receiving half of a bidirectional call. */
export interface Inbox<T> {
  /** Handles a message. The next one is delivered once the promise has resolved. */
  receive(message: T): Promise<void>;
  /** Reports that the client will send no more messages. */
  halfClose(): void;
}

export type UnaryHandler<M extends MethodName> = (
  request: RequestOf<M>,
  call: Call,
) => ResponseInitOf<M> | Promise<ResponseInitOf<M>>;
/** The server takes the next response only when the client has read the earlier ones. */
export type StreamHandler<M extends MethodName> = (
  request: RequestOf<M>,
  call: Call,
) => AsyncIterable<ResponseInitOf<M>>;
export type DuplexHandler<M extends MethodName> = (
  outbox: Outbox<ResponseInitOf<M>>,
  call: Call,
) => Inbox<RequestOf<M>>;

/** Handlers by method. An error from a handler goes through `toGrpcError`. A method without one is UNIMPLEMENTED. */
export type Handlers = {
  readonly [M in MethodName]?: {
    unary: UnaryHandler<M>;
    stream: StreamHandler<M>;
    duplex: DuplexHandler<M>;
  }[(typeof METHODS)[M][3]];
};
