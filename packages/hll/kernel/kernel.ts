import { Kernel } from '@dsys/kernel-kit';

/** Raises registers by many hashes. */
export const kernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'registers',
  file: 'hyperloglog/kernel.bytes.ts',
  memoryPages: 1,
  isFixed: true,
});
