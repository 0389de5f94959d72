/** Measures the hash functions on the keys of a service. XXH32 and XXH64 are compared with `xxhash-wasm`. */
import { Bench, compareOnRealKeys, type KeyedOperation } from '@dsys/bench-kit';
import type * as hash from '@dsys/hash';
import xxhash from 'xxhash-wasm';

type Library = typeof hash;

const bench = new Bench('hash-keys', { peers: ['xxhash-wasm'], from: import.meta.url });
const peer = await xxhash();
const kinds = ['short', 'UUIDs', 'URLs', '512 characters', 'accents'] as const;

/** A hash function, on the kinds of keys that it reads character by character. */
const hashing = (name: keyof Library, call = 'it.hash(key)'): KeyedOperation<Library> => ({
  create: (library) => ({ hash: library[name], lanes: new Uint32Array(4) }),
  call,
  kinds: ['short', 'UUIDs'],
});

await compareOnRealKeys<Library>(bench, 'hash', {
  XXH32: {
    ...hashing('xxh32'),
    peers: { 'xxhash-wasm': { create: () => peer, call: 'it.h32(key)' } },
    kinds,
  },
  XXH64: {
    ...hashing('xxh64Lanes', 'it.hash(key, it.lanes)'),
    // The peer returns a bigint, and has no variant that avoids allocating it.
    peers: { 'xxhash-wasm': { create: () => peer, call: 'it.h64(key)' } },
    kinds,
  },
  MD5: hashing('md5Word'),
  MurmurHash2: hashing('murmur2'),
  'MurmurHash3, 32 bits': hashing('murmur3_x86_32'),
  'MurmurHash3, 128 bits': hashing('murmur3_x64_128Lanes', 'it.hash(key, it.lanes)'),
  'FNV-1a': hashing('fnv1a_32'),
  'CRC-32': hashing('crc32'),
  Jenkins: hashing('jenkinsOneAtATime'),
});
bench.end();
