/** The parts of Node.js for certificates and DNS. They load on first use, because clients for browsers import them. */
import { builtinModule } from '@dsys/codec';

/** An `X509Certificate` from `node:crypto`. */
export interface Certificate {
  readonly subject: string | undefined;
  readonly issuer: string | undefined;
  readonly validFrom: string;
  readonly validTo: string;
  /** Despite its name, the object identifiers of the *extended* key usage. */
  readonly keyUsage: readonly string[] | undefined;
  readonly publicKey: { equals(other: object): boolean };
  readonly raw: Bytes;
  checkIssued(issuer: Certificate): boolean;
  verify(publicKey: object): boolean;
}

/** A `Buffer`. */
export interface Bytes {
  readonly length: number;
  readonly [index: number]: number;
  subarray(start: number, end?: number): Bytes;
  equals(other: Bytes): boolean;
  toString(encoding: 'hex' | 'latin1'): string;
}

interface Modules {
  'node:buffer': { readonly Buffer: { from(text: string, encoding: 'base64'): Bytes } };
  'node:crypto': {
    readonly X509Certificate: new (pem: string) => Certificate;
    verify(digest: string | null, data: Bytes, key: object, signature: Bytes): boolean;
  };
  'node:dns': {
    lookup(
      host: string,
      options: { all: true },
      done: (error: Error | null, found: { address: string }[]) => void,
    ): void;
  };
  'node:tls': { createSecureContext(options: object): { context: unknown } };
}

export function builtin<Name extends keyof Modules>(name: Name): Modules[Name] {
  const found = builtinModule<Modules[Name]>(name);
  if (found === undefined) throw new Error(`this runtime has no ${name}: TCP and the tls option require Node.js`);
  return found;
}
