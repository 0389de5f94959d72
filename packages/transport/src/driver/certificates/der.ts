/** Reads the parts of DER-encoded certificates and revocation lists for which Node.js has no API. */
import type { Bytes, Certificate } from '../node-modules.ts';

const INTEGER = 0x02;
export const SEQUENCE = 0x30;

/** The object identifier 1.2.840.10045.2.1, in DER as hex. */
const EC_PUBLIC_KEY = '2a8648ce3d0201';

export interface DerElement {
  readonly tag: number;
  readonly content: Bytes;
  /** The tag, the length and the content. */
  readonly whole: Bytes;
}

export function elementsIn(bytes: Bytes): DerElement[] {
  const elements: DerElement[] = [];
  for (let at = 0; at + 2 <= bytes.length;) {
    // Below 128, this byte is the length. Otherwise it counts the bytes of the length.
    const first = bytes[at + 1]!;
    const start = at + 2 + Math.max(0, first - 128);
    const end = start + (first < 128 ? first : Number(`0x0${bytes.subarray(at + 2, start).toString('hex')}`));
    elements.push({ tag: bytes[at]!, content: bytes.subarray(start, end), whole: bytes.subarray(at, end) });
    at = end;
  }
  return elements;
}

/** Returns the children with one of these tags, or all of them. */
export const childrenOf = (parent: DerElement | undefined, ...tags: number[]): DerElement[] =>
  parent === undefined ? [] : elementsIn(parent.content).filter(({ tag }) => tags.length === 0 || tags.includes(tag));

interface CertificateFields {
  readonly serialNumber: string;
  readonly subject: Bytes;
  /** Whether its EC key spells out the curve's parameters, in a SEQUENCE, instead of naming the curve. */
  readonly hasExplicitCurve: boolean;
}

/** Reads fields of a certificate (RFC 5280 §4.1). */
export function fieldsOf({ raw }: Certificate): CertificateFields {
  const [signed] = childrenOf(elementsIn(raw)[0]);
  const [serialNumber, _algorithm, _issuer, _validity, subject, key] = childrenOf(signed, INTEGER, SEQUENCE);
  const [keyType, parameters] = childrenOf(childrenOf(key)[0]);
  return {
    serialNumber: serialNumber!.content.toString('hex'),
    subject: subject!.content,
    hasExplicitCurve: keyType?.content.toString('hex') === EC_PUBLIC_KEY && parameters?.tag === SEQUENCE,
  };
}
