/**
 * The trailer of a backup that was made through etcd's API. `etcdctl snapshot save` accepts only a file whose length is
 * a multiple of 512 plus a SHA-256 digest (`hasChecksum` in etcd's client/v3/snapshot).
 *
 *     backup │ zeros, up to a multiple of 512 bytes │ SHA-256 of all preceding bytes
 */
const BLOCK_BYTES = 512;
export const DIGEST_BYTES = 32;

export const paddingAfter = (byteLength: number): Uint8Array =>
  new Uint8Array((BLOCK_BYTES - (byteLength % BLOCK_BYTES)) % BLOCK_BYTES);
