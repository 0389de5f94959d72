import { MKFS, MOUNTS, testWith } from '@dsys/machine-kit';
import { expect } from 'vitest';
import { NEEDS } from '../src/index.ts';
import type { KvCluster } from './kv-cluster.ts';
import { liveThroughCuts, type Writers } from './power.ts';

testWith(
  [...NEEDS, MOUNTS, MKFS.ext4, MKFS.xfs, MKFS.btrfs],
  'three nodes on ext4, XFS and btrfs keep all acknowledged writes through a power cut right after startup',
  async () => {
    const next = (_: KvCluster, writers: Writers): Promise<void> => writers.advance(20);
    const acknowledged = await liveThroughCuts({ kinds: ['ext4', 'xfs', 'btrfs'], cuts: 2, next });
    expect(acknowledged.every((count) => count >= 20)).toBe(true);
  },
  300_000,
);
