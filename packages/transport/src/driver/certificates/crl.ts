/**
 * Reads a certificate revocation list (RFC 5280 §5.1), for which Node.js has no API. The result only serves to detect
 * configuration mistakes, and to close connections. OpenSSL decides whether a connection is accepted.
 */
import { builtin, type Certificate } from '../node-modules.ts';
import { childrenOf, type DerElement, elementsIn, fieldsOf, SEQUENCE } from './der.ts';
import type { Validity } from './validity.ts';

const UTC_TIME = 0x17;
const GENERALIZED_TIME = 0x18;
const EXTENSIONS = 0xa0;

/** Object identifiers are in DER, as hex. This is 2.5.29.35. */
const AUTHORITY_KEY_ID = '551d23';
/** The digests of the usual signature algorithms: RSA PKCS #1, ECDSA and Ed25519. */
const DIGESTS: Readonly<Record<string, string | null>> = {
  '2a864886f70d01010b': 'sha256',
  '2a864886f70d01010c': 'sha384',
  '2a864886f70d01010d': 'sha512',
  '2a8648ce3d040302': 'sha256',
  '2a8648ce3d040303': 'sha384',
  '2a8648ce3d040304': 'sha512',
  '2b6570': null,
};

export interface RevocationList {
  /** From `thisUpdate` to `nextUpdate`, or to infinity if the list has none. */
  readonly validity: Validity;
  /** Whether the list identifies its CA's key, and not only its name. */
  readonly hasAuthorityKeyId: boolean;
  isIssuedBy(authority: Certificate): boolean;
  /** Whether it has the serial number of this certificate from the list's CA. */
  revokes(certificate: Certificate): boolean;
}

/** Returns null if the text has no readable list. */
export function revocationListOf(pem: string): RevocationList | null {
  const base64 = /-----BEGIN X509 CRL-----([^-]+)/.exec(pem)?.[1] ?? '';
  const [signed, algorithm, signature] = childrenOf(
    elementsIn(builtin('node:buffer').Buffer.from(base64, 'base64'))[0],
  );
  const [, issuer, revoked] = childrenOf(signed, SEQUENCE);
  const [from, to = Number.POSITIVE_INFINITY] = childrenOf(signed, UTC_TIME, GENERALIZED_TIME).map(timeOf);
  if (!signed || !signature || !issuer || from === undefined || Number.isNaN(to - from)) return null;

  const [extensions] = childrenOf(childrenOf(signed, EXTENSIONS)[0]);
  const digest = DIGESTS[firstFieldOf(algorithm)];
  let serialNumbers: ReadonlySet<string> | undefined;
  return {
    validity: { subject: 'revocation list', from, to },
    hasAuthorityKeyId: childrenOf(extensions).some((extension) => firstFieldOf(extension) === AUTHORITY_KEY_ID),
    isIssuedBy(authority) {
      // The name is only a fallback, because a new CA often has the name of the old one.
      if (digest === undefined) return fieldsOf(authority).subject.equals(issuer.content);
      try {
        // The first byte of a BIT STRING counts its unused bits.
        return builtin('node:crypto').verify(digest, signed.whole, authority.publicKey, signature.content.subarray(1));
      } catch {
        return false; // The key is for another algorithm.
      }
    },
    revokes(certificate) {
      serialNumbers ??= new Set(childrenOf(revoked).map(firstFieldOf));
      return serialNumbers.has(fieldsOf(certificate).serialNumber);
    },
  };
}

const firstFieldOf = (parent: DerElement | undefined): string => childrenOf(parent)[0]?.content.toString('hex') ?? '';

function timeOf({ tag, content }: DerElement): number {
  let text = content.toString('latin1');
  if (tag === UTC_TIME) text = (text < '50' ? '20' : '19') + text;
  return Date.parse(text.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z'));
}
