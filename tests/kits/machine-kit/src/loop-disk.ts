/**
 * A loop-mounted file system that a test can fill, or inspect as it would be after a power cut. Mounting requires root,
 * so tests must list `MOUNTS` as a prerequisite.
 *
 *     describeWith([MOUNTS, MKFS.btrfs], 'btrfs', () => { const disk = new LoopDisk(folder, 'btrfs'); … disk.remove(); });
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { command, type Program } from './programs.ts';

/** The right to mount. */
export const MOUNTS: Program = {
  ...command('unshare', 'util-linux'),
  name: 'right to mount (root, outside of an unprivileged container)',
  path: spawnSync('unshare', ['--mount', 'true']).status === 0 ? '/' : null,
};

export type FileSystemKind = 'ext4' | 'xfs' | 'btrfs';

export const MKFS: Readonly<Record<FileSystemKind, Program>> = {
  ext4: command('mkfs.ext4', 'e2fsprogs'),
  xfs: command('mkfs.xfs', 'xfsprogs'),
  btrfs: command('mkfs.btrfs', 'btrfs-progs'),
};

export class LoopDisk {
  readonly kind: FileSystemKind;
  /** Where it is mounted. */
  readonly folder: string;
  private readonly home: string;
  private readonly parent: string;

  /** Creates a 320 MiB disk under `parent`, or uses the existing `image`. */
  constructor(parent: string, kind: FileSystemKind, image?: string) {
    this.kind = kind;
    this.parent = parent;
    this.home = mkdtempSync(join(parent, `${kind}-`));
    this.folder = mkdtempSync(join(this.home, 'mounted-'));

    if (image === undefined) {
      writeFileSync(this.image, '');
      truncateSync(this.image, 320 << 20);
      execFileSync(`mkfs.${kind}`, ['-q', this.image], { stdio: 'ignore' });
    } else {
      execFileSync('cp', ['--sparse=always', image, this.image]);
    }

    // XFS refuses to mount two file systems of one id.
    const options = kind === 'xfs' ? 'loop,nouuid' : 'loop';
    execFileSync('mount', ['-o', options, this.image, this.folder]);
  }

  private get image(): string {
    return join(this.home, 'image');
  }

  /** Returns a copy of the disk without unflushed data, as after a power cut. */
  afterPowerCut(): LoopDisk {
    return new LoopDisk(this.parent, this.kind, this.image);
  }

  remove(): void {
    execFileSync('umount', ['--lazy', this.folder]);
    rmSync(this.home, { recursive: true, force: true });
  }
}
