/**
 * TLS 1.3 with certificates as node identities. On both sides, the certificate must name the node ID in the hello, so
 * the holder of a certificate for `n2` can act only as `n2`.
 *
 * **Name matching.** The ID is compared byte for byte with the DNS subject alternative names, without wildcards. If
 * there are none, it is compared with the single common name. Node's default check is not used, because it compares
 * against the dialed address, which can change and need not match the ID.
 *
 * **No session resumption.** A resumed session is not verified again, so it would outlive a replaced or revoked
 * certificate. The server stores no sessions, and the client offers none.
 */
import { constants, X509Certificate } from 'node:crypto';
import type { ConnectionOptions, TlsOptions as NodeTls, SecureContext, TLSSocket } from 'node:tls';
import { outOfRange } from '@dsys/codec';
import { checkCredentials, type PemCredentials } from '../credentials.ts';
import { OpenConnections } from '../driver/certificates/open-connections.ts';
import { CredentialReport } from '../driver/certificates/report.ts';
import { secureContextOf } from '../driver/certificates/secure-context.ts';
import { type Validity, validityOf } from '../driver/certificates/validity.ts';
import type { NodeId } from '../transport.ts';

/**
 * A node's certificate and key, and the certificate authorities (CAs) that it trusts. All are PEM, as text or bytes.
 */
export interface Credentials {
  /** The certificate that names this node, followed by any intermediate certificates. */
  readonly cert: string | Uint8Array;
  /** The certificate's private key. */
  readonly key: string | Uint8Array;
  /** The CAs that sign this cluster's certificates. No others are trusted, including the system's root CAs. */
  readonly ca: string | Uint8Array | readonly (string | Uint8Array)[];
  /**
   * Certificate revocation lists, one from each CA. A file may contain several.
   *
   * @defaultValue none
   */
  readonly crl?: string | Uint8Array | readonly (string | Uint8Array)[];
  /**
   * Passphrase of an encrypted `key`.
   *
   * @defaultValue none
   */
  readonly passphrase?: string;
}

/** The `tls` option of {@link openTcp}. */
export interface TlsOptions extends Credentials {
  /**
   * Whether to require client certificates (mutual TLS). If `false`, a node verifies only the peers that it dials, so
   * senders are not authenticated.
   *
   * @defaultValue `true`
   */
  readonly mutual?: boolean;
}

/** The TLS configuration of one side: certificates or a shared secret. */
export interface TlsPolicy {
  readonly usesCertificates: boolean;
  /** Whether incoming connections must present a certificate. */
  readonly isMutual: boolean;
  readonly chain: readonly Validity[];
  /** With CAs, the connections that `replace` verifies again. Every server and outgoing socket must be added. */
  readonly connections?: OpenConnections;
  replace(credentials: Credentials): void;
  serverOptions(): NodeTls;
  clientOptions(): ConnectionOptions;
  /** Identifies the other side without a CA. A certificate that it does not accept has no names. */
  identify?(certificate: X509Certificate): PeerCertificate;
}

/** TLS with certificates. The credentials can be rotated while connections are open. */
export class TlsSide implements TlsPolicy {
  readonly usesCertificates = true;
  readonly isMutual: boolean;
  readonly connections: OpenConnections;
  /** Null for a client, whose certificate may have any name. */
  private readonly self: NodeId | null;
  private report: CredentialReport;
  #loaded: Loaded;

  constructor(self: NodeId | null, options: TlsOptions) {
    this.self = self;
    this.#loaded = load(self, options);
    this.connections = new OpenConnections(this.#loaded.credentials);
    this.isMutual = options.mutual ?? true;
    const role = self === null ? 'client' : this.isMutual ? 'member' : 'server';
    this.report = new CredentialReport(this.#loaded.credentials, role);
  }

  /** Validity periods of this node's current certificates, the CA that signed them, and its revocation lists. */
  get chain(): readonly Validity[] {
    return this.report.validities;
  }

  /**
   * Replaces the credentials, and closes the connections that they would refuse. If they are invalid, it throws and
   * changes nothing.
   */
  replace(credentials: Credentials): void {
    // The `tls` of `openTcp` is a valid argument, but it cannot change the policy.
    const { mutual = this.isMutual } = (credentials ?? {}) as TlsOptions;
    if (mutual !== this.isMutual) {
      throw outOfRange('tls.mutual', `${this.isMutual}, as when the transport was opened`, mutual);
    }

    const loaded = load(this.self, credentials);
    this.report = this.report.checkRenewal(loaded.credentials, Date.now());
    this.#loaded = loaded;
    this.connections.update(loaded.credentials);
  }

  serverOptions(): NodeTls {
    return serverOptionsOf(this.#loaded.credentials, this.isMutual);
  }

  clientOptions(): ConnectionOptions {
    return clientOptionsOf(this.#loaded.context);
  }
}

export function serverOptionsOf(credentials: PemCredentials, isMutual: boolean): NodeTls {
  return {
    ...credentials,
    minVersion: 'TLSv1.3',
    requestCert: isMutual,
    // The listener verifies the certificate, so that a rejection can include the reason.
    rejectUnauthorized: false,
    secureOptions: constants.SSL_OP_NO_TICKET,
    ALPNProtocols: ['dsys'],
  };
}

export function clientOptionsOf(context: SecureContext): ConnectionOptions {
  return {
    secureContext: context,
    minVersion: 'TLSv1.3',
    rejectUnauthorized: true,
    // The name is compared with the id in the hello.
    checkServerIdentity: () => undefined,
    servername: '',
    ALPNProtocols: ['dsys'],
  };
}

interface Loaded {
  readonly credentials: PemCredentials;
  readonly context: SecureContext;
}

function load(self: NodeId | null, given: Credentials): Loaded {
  const credentials = checkCredentials(given, ['cert', 'ca'], { mutual: true });
  const context = secureContextOf({ ...credentials, minVersion: 'TLSv1.3' });
  const { subjectAltName, subject, validTo } = new X509Certificate(credentials.cert!);

  // Every peer would refuse an expired certificate, and the reason would be found only in the peers' logs.
  if (Date.parse(validTo) < Date.now()) {
    throw outOfRange('tls.cert', 'a certificate that has not expired (renew it)', `expired ${validTo}`);
  }

  const names = namesIn(subjectAltName ?? '', commonNames(subject));
  if (self !== null && !names.includes(self)) {
    throw outOfRange('tls.cert', `a certificate that names ${self}`, names.join(', '));
  }
  return { credentials, context };
}

/** The parts of a certificate that are needed after its signature was verified. */
export interface PeerCertificate {
  readonly names: readonly string[];
  readonly validity: Validity | null;
}

/**
 * Reads the other side's certificate; without one, `names` is empty. Call it once for each socket, since Node returns
 * nothing the second time.
 */
export function peerCertificateOf(socket: TLSSocket, tls: TlsPolicy): PeerCertificate {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return { names: [], validity: null };
  if (tls.identify !== undefined) return tls.identify(certificate);
  const names = namesIn(certificate.subjectAltName ?? '', commonNames(certificate.subject));
  return { names, validity: validityOf(certificate) };
}

/** Returns the DNS names. If there are none, it returns the common name, provided there is exactly one. */
export function namesIn(subjectAltName: string, commonName: readonly string[]): string[] {
  const names: string[] = [];
  // Node.js formats the names as `DNS:n1, DNS:"a, b", IP Address:…`, and quotes ambiguous values as JSON strings.
  const entry = /([A-Za-z0-9 ]+):("(?:[^"\\]|\\.)*"|[^,"]*)(?:, |$)/y;
  for (let at = 0; at < subjectAltName.length; at = entry.lastIndex) {
    entry.lastIndex = at;
    const found = entry.exec(subjectAltName);
    if (found === null) return [];
    const [, kind, value] = found;
    if (kind === 'DNS') names.push(value!.startsWith('"') ? String(JSON.parse(value!)) : value!);
  }
  return names.length > 0 || commonName.length !== 1 ? names : [...commonName];
}

/**
 * Node.js formats a subject as lines such as `CN=n1`, and escapes special characters with `\`. A name that contains an
 * escape matches no node ID.
 */
function commonNames(subject: string | undefined): string[] {
  if (subject === undefined) return [];
  const lines = subject.split('\n').filter((line) => line.startsWith('CN='));
  return lines.some((line) => line.includes('\\')) ? [] : lines.map((line) => line.slice(3));
}
