/** Limits of the formats. Every size is checked before memory is allocated for it. */

/** The version of statements and requests that this release writes and reads. */
export const VERSION = 1;
/** The highest version of messages, and of records. */
export const MESSAGE_VERSION = 6;
export const RECORD_VERSION = 6;
/** The version of bundles, and of the messages and records that hold a bundled request. */
export const BUNDLE_VERSION = 3;
/** The lowest format version of a service. Its checkpoints cover query results and error messages. */
export const FIRST_SERVICE_VERSION = 3;
/** The first version that an upgrade request activates. From it on, checkpoints omit query results and error messages. */
export const UPGRADE_VERSION = 4;
/** From this version on, a service's command that fails changes nothing. */
export const TRANSACTIONS_VERSION = 5;
/** From this version on, that includes its changes to registered instances, and `original` works only in queries. */
export const FULL_UNDO_VERSION = 6;
/** From this version on, a service's log has a `serviceVersion` record. */
export const RECORDED_VERSION = 6;
/** The version that a new service needs for its first call. Every member must consent to it. */
export const MIN_SERVICE_VERSION = 6;
/** The highest format version of a service. */
export const SERVICE_VERSION = 6;
export const MAX_BUNDLE_REQUESTS = 64;
/** Maximum length of a cluster name, in UTF-8 bytes. */
export const MAX_CLUSTER_BYTES = 64;
/** Maximum length of a client name, in UTF-8 bytes. A public key in hexadecimal fits. */
export const MAX_CLIENT_BYTES = 64;
/** Sizes of an Ed25519 signature and of a SHA-256 digest. */
export const SIGNATURE_BYTES = 64;
export const DIGEST_BYTES = 32;
/**
 * Both are bounded because a NEW-VIEW can hold a certificate per replica and slot of the window, and must fit in a
 * frame.
 */
export const MAX_REPLICAS = 64;
export const MAX_WINDOW_SLOTS = 4_096;
/** Every slot reserves this many entry indexes, whether or not it uses them. */
export const MAX_BATCH_REQUESTS = 1_024;
export const MAX_REQUEST_BYTES: number = 1 << 20;
export const MAX_BATCH_BYTES: number = 8 << 20;
/** Maximum size of a snapshot chunk in one message. */
export const MAX_CHUNK_BYTES: number = 1 << 20;
/** Views and sequence numbers stay far below 2^53, so that their sums are exact. */
export const MAX_VIEW: number = 2 ** 48;
export const MAX_SEQUENCE: number = 2 ** 42;
export const MAX_EPOCH: number = 2 ** 32;
/** Maximum number of clients that one configuration change adds, and that it removes. */
export const MAX_CHANGED_CLIENTS = 64;
