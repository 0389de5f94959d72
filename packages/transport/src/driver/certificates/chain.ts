/** Finds the path from a certificate to a trusted root, for which Node.js has no API outside a handshake. */
import { builtin, type Certificate } from '../node-modules.ts';

const CERTIFICATE = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END (?:TRUSTED |X509 )?CERTIFICATE-----/g;

export function certificatesIn(pem: string): Certificate[] {
  const { X509Certificate } = builtin('node:crypto');
  const found: Certificate[] = [];
  for (const text of pem.match(CERTIFICATE) ?? []) {
    try {
      found.push(new X509Certificate(text));
    } catch {
      // TLS ignores unreadable certificates in a bundle of authorities, and so does this function.
    }
  }
  return found;
}

/**
 * Returns the first presented certificate and its issuers up to a self-signed one in `trusted`, or null if there is no
 * such path.
 */
export function chainOf(presented: readonly Certificate[], trusted: readonly Certificate[]): Certificate[] | null {
  // A renewed CA may be listed twice with the same name and key. Use the certificate that expires last.
  const unused = new Set([...latestFirst(trusted), ...presented.slice(1)]);

  const pathFrom = (certificate: Certificate): Certificate[] | null => {
    const isRoot = certificate.subject === certificate.issuer && trusted.some(({ raw }) => raw.equals(certificate.raw));
    if (isRoot) return [certificate];
    for (const issuer of unused) {
      if (!certificate.checkIssued(issuer) || !certificate.verify(issuer.publicKey)) continue;
      unused.delete(issuer);
      const rest = pathFrom(issuer);
      if (rest !== null) return [certificate, ...rest];
    }
    return null;
  };

  return presented.length === 0 ? null : pathFrom(presented[0]!);
}

export const latestFirst = (certificates: readonly Certificate[]): Certificate[] =>
  certificates.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
