/**
 * Extracts the 32 bytes of an Ed25519 key from hexadecimal digits or from a PEM file. Text around a PEM block is
 * ignored (RFC 7468 §2). The block holds one of these DER structures (RFC 8410, RFC 5958):
 *
 *     PUBLIC KEY    SEQUENCE { algorithm, BIT STRING key }
 *     PRIVATE KEY   SEQUENCE { version, algorithm, OCTET STRING { OCTET STRING seed }, optional fields }
 */
import { BrandedError, decodeBase64, isUint8Array, wrongType } from '@dsys/codec';

/** Size of a public or private key, in bytes. */
const KEY_BYTES = 32;
/** Maximum size of a key file. It leaves room for a certificate chain in the same file. */
const MAX_FILE_BYTES = 64 << 10;

/** A key is malformed or is not a valid Ed25519 key. */
export class BadKey extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft BadKey';
  override readonly name: string = 'BadKey';
  /**
   * The key cannot be read as an Ed25519 key. Check that it was copied whole, and that the public and private keys are
   * not swapped.
   */
  readonly code = 'bad-key';
}

type Kind = 'public' | 'private';

const ED25519_OID = '2b6570';
const OTHER_OIDS: Readonly<Record<string, string>> = {
  '2b656e': 'X25519',
  '2b656f': 'X448',
  '2b6571': 'Ed448',
  '2a864886f70d010101': 'RSA',
  '2a864886f70d01010a': 'RSA-PSS',
  '2a8648ce3d0201': 'EC',
  '2a8648ce380401': 'DSA',
};
const TAG = { integer: 2, bitString: 3, octetString: 4, oid: 6, sequence: 0x30 } as const;

/** Returns a copy of the key's bytes. Throws `BadKey`, whose message never contains the key. */
export function parseKey(key: Uint8Array | string, kind: Kind): Uint8Array {
  const isBytes = isUint8Array(key);
  if (!isBytes && typeof key !== 'string') throw wrongType('key', 'a Uint8Array or a string', key);
  if (isBytes && key.length === KEY_BYTES) return new Uint8Array(key); // A Buffer's `slice` does not copy.
  if (key.length > MAX_FILE_BYTES) {
    throw new BadKey(`A key file must have at most ${MAX_FILE_BYTES} bytes, got ${key.length}.`);
  }

  const text = (isBytes ? new TextDecoder().decode(key) : key).trim();
  if (/^[\da-f]{64}$/i.test(text)) return Uint8Array.fromHex(text);

  const labels = Array.from(text.matchAll(/-----BEGIN ([A-Z\d ]{1,40})-----/g), ([, label]) => label!);
  if (labels.length === 0 && isBytes) {
    throw new BadKey(
      `A ${kind} key must have ${KEY_BYTES} bytes, got ${key.length}. A key file must be in PEM format.`,
    );
  }

  const label = `${kind.toUpperCase()} KEY`;
  const count = labels.filter((each) => each === label).length;
  if (count > 1) throw invalid(kind, `The file contains ${count} keys; keep only one.`);
  if (count === 0) throw invalid(kind, causeOf(labels, text));

  const [, rest] = text.split(`-----BEGIN ${label}-----`);
  const end = rest!.indexOf(`-----END ${label}-----`);
  if (end === -1) throw invalid(kind, 'The END line is missing.');
  return keyInDer(decodeBase64(rest!.slice(0, end)) ?? new Uint8Array(0), kind);
}

const invalid = (kind: Kind, cause: string): BadKey =>
  new BadKey(`The ${kind} key must be 64 hexadecimal digits or an Ed25519 ${kind} key in PEM format. ${cause}`.trim());

const otherAlgorithm = (name: string): string =>
  `This key's type is ${name}; generate an Ed25519 key with \`dsys pbft keys\`.`;

/** Explains what a file contains instead of the expected block. */
function causeOf(labels: readonly string[], text: string): string {
  const label = labels.find((each) => each.endsWith(' KEY')) ?? labels[0];
  switch (label) {
    case undefined:
      return text.startsWith('ssh-') ? 'This key is in OpenSSH format.' : '';
    case 'ENCRYPTED PRIVATE KEY':
      return 'This is an encrypted private key; decrypt it with `openssl pkey`.';
    case 'OPENSSH PRIVATE KEY':
      return 'This key is in OpenSSH format; generate a key with `dsys pbft keys`.';
    case 'PUBLIC KEY':
      return 'This is a public key.';
    case 'PRIVATE KEY':
      return 'This is a private key; extract its public key with `openssl pkey -pubout`.';
    default:
      return label.endsWith(' KEY') ? otherAlgorithm(label.split(' ')[0]!) : `This is a ${label} block.`;
  }
}

function keyInDer(der: Uint8Array, kind: Kind): Uint8Array {
  /** Splits off the first element, and returns its contents and the bytes after it. */
  const take = (bytes: Uint8Array, tag: number): [Uint8Array, Uint8Array] => {
    const first = bytes[1] ?? 0;
    const start = first < 0x80 ? 2 : 2 + first - 0x80;
    const length = first < 0x80 ? first : bytes.subarray(2, start).reduce((sum, byte) => 256 * sum + byte, 0);
    if (bytes[0] !== tag || start + length > bytes.length) throw invalid(kind, 'The PEM block is corrupted.');
    return [bytes.subarray(start, start + length), bytes.subarray(start + length)];
  };

  const [fields] = take(der, TAG.sequence);
  const [algorithm, rest] = take(kind === 'private' ? take(fields, TAG.integer)[1] : fields, TAG.sequence);
  const oid = take(algorithm, TAG.oid)[0].toHex();
  if (oid !== ED25519_OID) throw invalid(kind, otherAlgorithm(OTHER_OIDS[oid] ?? 'unknown'));

  const key =
    kind === 'private'
      ? take(take(rest, TAG.octetString)[0], TAG.octetString)[0]
      : take(rest, TAG.bitString)[0].subarray(1); // The first byte counts the unused bits.
  if (key.length !== KEY_BYTES) throw invalid(kind, 'The PEM block is corrupted.');
  return key.slice();
}
