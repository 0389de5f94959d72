/**
 * The gRPC metadata with which our client marks the LeaseGrant of a write with a TTL, so that our server can end the
 * lease once it has lost its key. Other servers ignore it, and grant an ordinary lease.
 */
export const IMPLICIT_LEASE = 'dsys-implicit-lease';

/**
 * The gRPC metadata that makes our server relay a Status request to the member with this ID, in hexadecimal. Other
 * servers ignore it, which the member ID in their response shows.
 */
export const STATUS_OF = 'dsys-status-of';
