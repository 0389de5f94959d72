/**
 * Classifies and describes network errors. The Fetch Standard reports every network error as a plain `TypeError`
 * (https://fetch.spec.whatwg.org/#fetch-method), so the evidence that a request was not sent is specific to each
 * runtime, and browsers give none. An error that is not recognized here counts as possibly delivered, which is safe.
 */
import { maskAddressesIn } from '@dsys/codec';

/** The fields of a network error. Node.js and Deno put the underlying error in `cause`. */
interface NetworkError {
  readonly message?: string;
  readonly code?: string;
  readonly syscall?: string;
  readonly cause?: unknown;
  readonly errors?: unknown;
}

/** Codes of a failure to connect, for runtimes and errors that have no `syscall`. */
const CONNECT_CODES = /^(ECONNREFUSED|ENOTFOUND|EHOSTUNREACH|UND_ERR_CONNECT_TIMEOUT)$/;

/**
 * Codes of a server certificate that fails verification, which ends the handshake. Bun uses them too. See
 * https://nodejs.org/api/tls.html#x509-certificate-error-codes. `ERR_SSL_*` codes are not included, because they can
 * also occur after the handshake.
 */
const CERTIFICATE_CODES =
  /^((CERT|CRL|ERROR_IN_(CERT|CRL)|UNABLE_TO_(GET|DECRYPT|DECODE|VERIFY))_\w+|DEPTH_ZERO_SELF_SIGNED_CERT|SELF_SIGNED_CERT_IN_CHAIN|INVALID_(CA|PURPOSE)|PATH_LENGTH_EXCEEDED|HOSTNAME_MISMATCH|ERR_TLS_CERT_ALTNAME_INVALID)$/;

/** Failures to connect that only their message identifies. */
const CONNECT_MESSAGES: readonly RegExp[] = [
  // Deno sets no code. `Connect` is the error kind of its HTTP library, hyper, for DNS, TCP and TLS handshake errors.
  // Later errors have other kinds, such as `SendRequest`. See https://github.com/denoland/deno/issues/24922.
  /^error sending request for url \(\S+\): client error \(Connect\)/,
  // Node.js gives this error the code ECONNRESET, like a reset after the request was sent.
  /^Client network socket disconnected before secure TLS connection was established/,
];

/** Returns whether a rejection of `fetch` proves that no connection was established, so that nothing was sent. */
export function isConnectError(error: unknown): boolean {
  return causeChain(error).some(({ message = '', code = '', syscall, errors }) => {
    // If a host has several addresses and all fail, Node.js reports an AggregateError. See `autoSelectFamily` in
    // https://nodejs.org/api/net.html#socketconnectoptions-connectlistener.
    if (Array.isArray(errors) && errors.length > 0) return errors.every(isConnectError);
    // An established connection can fail with the same codes, such as ETIMEDOUT, but in `read` or `write`. See
    // https://nodejs.org/api/errors.html#class-systemerror.
    if (syscall !== undefined) return syscall === 'connect' || syscall === 'getaddrinfo';
    return (
      CONNECT_CODES.test(code) || CERTIFICATE_CODES.test(code) || CONNECT_MESSAGES.some((each) => each.test(message))
    );
  });
}

/** Returns the messages of an error and its causes. The outer message alone is often just "fetch failed". */
export function describeError(error: unknown): string {
  const messages = causeChain(error).map(
    ({ message, errors }) => message || (Array.isArray(errors) ? errors.map(describeError).join(', ') : ''),
  );
  return maskAddressesIn([...new Set(messages)].filter(Boolean).join(': ').trim() || String(error));
}

function causeChain(error: unknown): NetworkError[] {
  const chain: NetworkError[] = [];
  let next = error;
  while (typeof next === 'object' && next !== null && !chain.includes(next)) {
    chain.push(next);
    next = (next as NetworkError).cause;
  }
  return chain;
}
