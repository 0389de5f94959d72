/**
 * The types of one protocol, bundled so that generic code needs one type parameter instead of six.
 *
 * @example
 * ```ts
 * import type { CoreOf } from '@dsys/core';
 *
 * type PingTypes = { options: object; message: 'ping' | 'pong'; writes: never; answer: never; event: never; input: never };
 * type PingCore = CoreOf<PingTypes>;
 * ```
 */
export interface ProtocolTypes {
  /** The core's configuration, as plain data. */
  options: object;
  /** The messages between nodes. */
  message: unknown;
  /** The contents of one `persist`. Immutable. */
  writes: unknown;
  /** Responses in addition to {@link Applied} and {@link Unknown}, or `never`. */
  answer: { readonly outcome: string };
  /** Events for the application, such as a role change or a new view, or `never`. */
  event: { readonly type: string };
  /** Inputs in addition to the common ones, such as a read or a membership change, or `never`. */
  input: { readonly type: string };
}
