import { Kernel } from '@dsys/kernel-kit';

/** XXH64 of a key, and of many. */
export const kernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'xxh64',
  file: 'xxhash/xxh64.bytes.ts',
  memoryPages: 2,
  isFixed: true,
});

/** The 64-bit hashes of Murmur, of one key. They have a separate module, so that XXH64 alone stays small. */
export const murmurKernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'murmur',
  file: 'murmur/murmur.bytes.ts',
  memoryPages: 1,
  isFixed: true,
});

/** XXH32 of one key. It has a separate module, so that the ring does not bundle XXH64. */
export const xxh32Kernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'xxh32',
  file: 'xxhash/xxh32.bytes.ts',
  memoryPages: 1,
  isFixed: true,
});
