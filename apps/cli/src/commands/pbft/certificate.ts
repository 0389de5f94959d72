import { createPrivateKey, createPublicKey, webcrypto, X509Certificate } from 'node:crypto';
import { readText } from '../../shared/text-file.ts';

const DAY_MS = 86_400_000;
/** The certificate is backdated, so that it is also valid on a machine whose clock is behind. */
const BACKDATE_MS = DAY_MS / 24;
/** The date that stands for "no expiry" (RFC 5280 §4.1.2.5). */
const NO_EXPIRY = '9999-12-31T23:59:59Z';

/** Creates a self-signed certificate for an Ed25519 private key. Both are PEM. */
export async function selfSignedCertificate(name: string, keyPem: string, days?: number): Promise<string> {
  // Loaded on demand, because other commands must start quickly. The library's README requires the polyfill first.
  await import('reflect-metadata');
  const { X509CertificateGenerator } = await import('@peculiar/x509');
  const algorithm = { name: 'Ed25519' };
  const pkcs8 = createPrivateKey(keyPem).export({ type: 'pkcs8', format: 'der' });
  const spki = createPublicKey(keyPem).export({ type: 'spki', format: 'der' });
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name] }],
    notBefore: new Date(Date.now() - BACKDATE_MS),
    notAfter: new Date(days === undefined ? NO_EXPIRY : Date.now() + days * DAY_MS),
    signingAlgorithm: algorithm,
    keys: {
      privateKey: await webcrypto.subtle.importKey('pkcs8', pkcs8, algorithm, false, ['sign']),
      publicKey: await webcrypto.subtle.importKey('spki', spki, algorithm, true, ['verify']),
    },
  });
  return `${certificate.toString('pem')}\n`;
}

/** Returns the common name in a certificate file, unless the file is missing or corrupted. */
export function subjectOf(file: string): string | undefined {
  try {
    return /^CN=(.*)$/m.exec(new X509Certificate(readText(file)).subject)?.[1];
  } catch {
    return undefined;
  }
}
