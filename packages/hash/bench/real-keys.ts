/** Compares XXH32 and XXH64 with `xxhash-wasm` on UUIDs, URLs, long tokens and keys with accents. */
import { Bench, compareOnRealKeys } from '@dsys/bench-kit';
import { xxh32, xxh64Lanes } from '@dsys/hash';
import xxhash from 'xxhash-wasm';

const bench = new Bench('hash-keys', { peers: ['xxhash-wasm'], from: import.meta.url });
const { h32, h64 } = await xxhash();
const lanes = new Uint32Array(2);

await compareOnRealKeys(bench, {
  XXH32: () => ({ xxh32: (key) => xxh32(key), 'npm xxhash-wasm': (key) => h32(key) }),
  // The peer returns a bigint, and has no variant that avoids allocating it.
  XXH64: () => ({ xxh64Lanes: (key) => xxh64Lanes(key, lanes), 'npm xxhash-wasm': (key) => h64(key) }),
});
bench.end();
