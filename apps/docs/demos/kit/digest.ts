import { xxh64 } from '@dsys/hash';

/** A 16-digit hex digest of a value's JSON, used to verify recorded runs. */
export const digestOf = (value: unknown): string => xxh64(JSON.stringify(value)).toString(16).padStart(16, '0');
