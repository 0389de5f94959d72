/** Deprecated names of `@dsys/transport/websocket`. */
import type { HandshakeCredentials } from './transport.js';

/** @deprecated Use {@link HandshakeCredentials}. */
export type Introduction = HandshakeCredentials;
