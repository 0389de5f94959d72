import { Kernel } from '@dsys/kernel-kit';

/** Splits text into lines. */
export const kernel: Kernel = new Kernel({
  url: import.meta.url,
  name: 'lines',
  memoryPages: 65,
  isFixed: true,
  simd: true,
  file: 'shared/kernel.bytes.ts',
});
