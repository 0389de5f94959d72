import type { MemoryDisk } from '@dsys/wal';

/**
 * A disk fault: the disk fills up (`full`) or has space again (`roomy`), the next flush fails (`ioError`), or a record
 * is corrupted (`rot`).
 */
export type DiskFault =
  { readonly type: 'full' | 'roomy' | 'ioError' } | { readonly type: 'rot'; readonly position: number };

/** Applies a disk fault. Returns false if `rot` names a position without a durable record. */
export function harmDisk(disk: MemoryDisk, fault: DiskFault): boolean {
  switch (fault.type) {
    case 'full':
    case 'roomy':
      disk.setFull(fault.type === 'full');
      return true;
    case 'ioError':
      disk.failNextFlush();
      return true;
    case 'rot': {
      const { firstPosition, durablePosition } = disk.status();
      if (fault.position < firstPosition || fault.position > durablePosition) return false;
      disk.damage(fault.position);
      return true;
    }
  }
}
