/** Credentials for mutual TLS, in PEM format, as text or bytes. */
export interface ClientCredentials {
  /** The certificate. */
  readonly cert: string | Uint8Array;
  /** The certificate's private key. */
  readonly key: string | Uint8Array;
  /** The CAs that sign the other side's certificates. A node's certificate must name the node's ID. */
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
