/**
 * The versions that a member announces in the TCP handshake. `max` rises with each release, so that a later release can
 * refuse an old peer by raising `min`.
 *
 *     1   up to release 0.12.0
 *     2   release 0.13.0
 */
export const PEER_PROTOCOL = { min: 1, max: 2 } as const;
