import { Kernel } from '@dsys/kernel-kit';

/** Raises the counters of many keys. */
export const kernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'columns',
  file: 'counters/kernel.bytes.ts',
  memoryPages: 1,
  isFixed: true,
  simd: true,
});

/** Counts many hashes in a Space-Saving list. */
export const spaceSavingKernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'space-saving',
  memoryPages: 1,
  file: 'top-k/kernel.bytes.ts',
});
