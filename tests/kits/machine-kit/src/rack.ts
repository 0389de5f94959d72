/**
 * Disks that lose power simultaneously. They are regions of one file on a dedicated XFS file system:
 *
 *     scratch/host ──► XFS ──► disks ──┬─► ext4   at 0 MiB          copy-1   what the disks held at the first cut
 *     (a sparse file)                  ├─► xfs    at 340 MiB        copy-2   … at the second
 *                                      └─► btrfs  at 680 MiB
 *
 * A cut clones that file atomically: "clones are atomic with regards to concurrent writes" (ioctl_ficlone(2)). The
 * inner file systems are not notified, so their unflushed data is lost, as in a power cut.
 */
import { execFileSync } from 'node:child_process';
import { constants, mkdirSync, rmdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FileSystemKind } from './loop-disk.ts';
import { newScratch } from './scratch.ts';

/** `mkfs.xfs` makes none below 300 MiB. */
const DISK_BYTES = 340 << 20;
const HOST_BYTES = 8 * 2 ** 30;

const FORCE: Readonly<Record<FileSystemKind, string>> = { ext4: '-F', xfs: '-f', btrfs: '-f' };

/** A copy has the identity of its original, which the mount namespace of another process may still hold (xfs(5), `nouuid`). */
const TWIN: Readonly<Record<FileSystemKind, readonly string[]>> = { ext4: [], xfs: ['-o', 'nouuid'], btrfs: [] };

export class Rack {
  private readonly kinds: readonly FileSystemKind[];
  private readonly scratch: string = newScratch('rack-');
  private readonly host: string = join(this.scratch, 'disks');
  private readonly mounted: string[] = [];
  private copies = 0;

  /** New, empty disks, of which none is mounted. */
  constructor(kinds: readonly FileSystemKind[]) {
    this.kinds = kinds;
    const image = join(this.scratch, 'host');
    writeFileSync(image, '');
    truncateSync(image, HOST_BYTES);
    run('mkfs.xfs', '-q', '-m', 'reflink=1', image);
    mkdirSync(this.host);
    run('mount', '-o', 'loop', image, this.host);
    writeFileSync(this.path('now'), '');
    truncateSync(this.path('now'), kinds.length * DISK_BYTES);

    for (const [i, kind] of kinds.entries()) {
      this.withDevice('now', i, (device) => run(`mkfs.${kind}`, '-q', FORCE[kind], device));
    }
  }

  /** Mounts each disk on a folder: as it is `now`, or as it was at a cut. */
  mount(folders: readonly string[], copy = 'now'): void {
    for (const [i, folder] of folders.entries()) {
      mkdirSync(folder, { recursive: true });
      this.withDevice(copy, i, (device) => run('mount', '-t', this.kinds[i]!, ...TWIN[this.kinds[i]!], device, folder));
      this.mounted.push(folder);
      if (this.kinds[i] === 'ext4' && copy === 'now') rmdirSync(join(folder, 'lost+found'));
    }
  }

  /** Unmounts the disks, which must no longer be in use. */
  unmount(): void {
    for (const folder of this.mounted.splice(0)) run('umount', folder);
    // Otherwise btrfs treats an older copy as a stale device and rejects it.
    if (this.kinds.includes('btrfs')) run('btrfs', 'device', 'scan', '--forget');
  }

  /** Captures all disks at one instant during the call. Returns the copy's name for `mount`. */
  async cut(): Promise<string> {
    const copy = `copy-${++this.copies}`;
    await copyFile(this.path('now'), this.path(copy), constants.COPYFILE_FICLONE_FORCE);
    return copy;
  }

  close(): void {
    this.unmount();
    run('umount', this.host);
    rmSync(this.scratch, { recursive: true, force: true });
  }

  private path(copy: string): string {
    return join(this.host, copy);
  }

  /** Attaches a loop device to one disk. It is detached when its last user closes it. */
  private withDevice(copy: string, disk: number, use: (device: string) => void): void {
    const part = ['--offset', `${disk * DISK_BYTES}`, '--sizelimit', `${DISK_BYTES}`];
    const device = run('losetup', '--find', '--show', ...part, this.path(copy)).trim();
    try {
      use(device);
    } finally {
      run('losetup', '--detach', device);
    }
  }
}

function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' });
}
