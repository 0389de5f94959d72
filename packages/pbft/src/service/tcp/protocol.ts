/**
 * The versions that a member announces in the TCP handshake. `max` is the number of this release, and `min` that of the
 * oldest release with which it can share a cluster. `docs/releasing.md` says when to raise them.
 *
 *     1   up to release 0.12.0
 *     2   release 0.13.0
 *     3   release 0.14.0
 */
export const PEER_PROTOCOL = { min: 2, max: 3 } as const;
