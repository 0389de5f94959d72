/** Limits of the formats. Decoders check each size before they allocate. Sizes are in bytes. */

/** The first format version. Contexts and all records except the topology still use it. */
export const VERSION = 1;
/** The format version that introduced the topology, disk IDs and key listings. */
export const TOPOLOGY_VERSION = 2;
/** Maximum length of a cluster name in UTF-8. */
export const MAX_CLUSTER_BYTES = 64;
/** Maximum number of members. */
export const MAX_NODES = 1_000;
/** Maximum ring version, which bounds the number of membership changes. */
export const MAX_VERSION: number = 2 ** 32;
/** Maximum length of a key in UTF-8. */
export const MAX_KEY_BYTES = 1_024;
/** Maximum size of a value. */
export const MAX_VALUE_BYTES: number = 16 << 20;
/** Maximum length of an actor ID: a node ID and three numbers. */
export const MAX_ACTOR_ID_BYTES = 300;
/** Maximum number of entries in a key's version vector. Each lost disk adds one. */
export const MAX_ACTORS = 1_024;
/** Maximum number of siblings in a merged record. */
export const MAX_SIBLINGS = 4_096;
/** Maximum number of set elements or map fields after an update. */
export const MAX_ENTRIES = 256;
/** Maximum size of a record's version metadata. */
export const MAX_METADATA_BYTES: number = 64 << 10;
/** Maximum `count` of a timestamp. It leaves headroom below 2^53, because each write must exceed the previous one. */
export const MAX_COUNT = 9_000_000_000_000_000;
/** Maximum replication factor. */
export const MAX_COPIES = 32;
/** Maximum number of keys in one anti-entropy message. */
export const MAX_KEYS = 65_536;
/** Maximum number of keys in one page of a listing. */
export const MAX_PAGE_KEYS = 1_000;
