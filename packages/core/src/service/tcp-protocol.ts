/**
 * The range that a member announces in the TCP handshake, where it stands for releases. `max` is the number of this release,
 * and `min` that of the oldest release with which it can share a cluster. The handshake refuses an older peer with
 * `no-common-protocol`. `docs/releasing.md` says when to raise them.
 */
export const PEER_PROTOCOL = { min: 3, max: 4 } as const;
