/**
 * The check of every `tls` option. Node.js ignores a `ca` that is not PEM, so the handshake fails later with a misleading
 * error. If `ca` is missing, Node.js trusts every public CA, from which anyone can get a certificate.
 *
 * An error never shows the offending text, which may be a key. This file needs no Node.js module, because clients that
 * also run in browsers import it. `driver/certificates/` checks the contents.
 */
import { isUint8Array, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { redacted } from './secrets.ts';

/**
 * Validated credentials, in the form that `node:tls` takes.
 *
 * @internal
 */
export interface PemCredentials {
  cert?: string;
  key?: string;
  ca?: string[];
  crl?: string[];
  passphrase?: string;
}

/**
 * Validates the credentials in a `tls` option, and returns a copy as text.
 *
 * @param required - The fields that must be set. `cert` and `key` always require each other.
 * @param otherNames - Further fields, which the caller reads. Any other field throws.
 * @internal
 */
export function checkCredentials(
  tls: unknown,
  required: readonly ('cert' | 'ca')[],
  otherNames: Readonly<Record<string, true>> = {},
): PemCredentials {
  if (typeof tls !== 'object' || tls === null) throw wrongType('tls', 'an object with cert, key and ca', redacted(tls));
  resolveOptions('tls', tls, { cert: true, key: true, ca: true, crl: true, passphrase: true, ...otherNames });

  const { cert, key, ca, crl, passphrase } = tls as Record<keyof PemCredentials, unknown>;
  const checked: PemCredentials = {};
  if (ca !== undefined || required.includes('ca')) {
    checked.ca = pemsOf('tls.ca', ca);
    if (checked.ca.length === 0) throw outOfRange('tls.ca', 'PEM with at least one certificate', 'an empty array');
  }

  if ((cert === undefined) !== (key === undefined)) {
    throw wrongType(
      cert === undefined ? 'tls.cert' : 'tls.key',
      'set, because tls.cert and tls.key are a pair',
      undefined,
    );
  }

  if (cert !== undefined || required.includes('cert')) {
    checked.cert = pemOf('tls.cert', cert);
    checked.key = pemOf('tls.key', key);
  }

  if (crl !== undefined) checked.crl = pemsOf('tls.crl', crl).flatMap(listsIn);
  if (typeof passphrase === 'string') {
    checked.passphrase = passphrase;
  } else if (passphrase !== undefined) {
    throw wrongType('tls.passphrase', 'a string', redacted(passphrase));
  }

  return checked;
}

/**
 * Splits a file of revocation lists, because Node.js reads only the first (https://github.com/nodejs/node/issues/65576).
 * A truncated list is kept, so that loading it fails.
 */
const listsIn = (pem: string): string[] =>
  pem.match(/-----BEGIN X509 CRL-----[^-]*(?:-----END X509 CRL-----)?/g) ?? [pem];

/** Blank items are skipped, because splitting a bundle of certificates leaves one at the end. */
function pemsOf(option: string, given: unknown): string[] {
  if (!Array.isArray(given)) return [pemOf(option, given)];
  return given.filter((each) => textOf(each)?.trim() !== '').map((each) => pemOf(option, each));
}

function pemOf(option: string, given: unknown): string {
  const text = textOf(given);
  if (text?.includes('-----BEGIN ')) return text;
  throw wrongType(
    option,
    'PEM, as text or UTF-8 bytes (the contents of a file, not its path)',
    redacted(text ?? given),
  );
}

function textOf(given: unknown): string | null {
  if (isUint8Array(given)) return new TextDecoder().decode(given);
  return typeof given === 'string' ? given : null;
}
