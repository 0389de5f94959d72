/** Recognizes the file systems that several machines or containers can mount at once. */
import { errorCode, type FileSystem } from './filesystem.ts';

/**
 * Network, cluster and FUSE file systems by their `f_type` on Linux. The numbers are from statfs(2) and `linux/magic.h`,
 * and those of the last group from `human_fstype` in `src/stat.c` of GNU coreutils.
 */
const SHARED_TYPES: ReadonlyMap<number, string> = new Map([
  [0x01021997, '9P'],
  [0x5346414f, 'AFS'],
  [0x6b414653, 'AFS'],
  [0x00c36400, 'CephFS'],
  [0x73757245, 'Coda'],
  [0x65735546, 'FUSE'],
  [0x6969, 'NFS'],
  [0x7461636f, 'OCFS2'],
  [0x517b, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0xff534d42, 'SMB'],

  [0x61636673, 'ACFS'],
  [0x19830326, 'BeeGFS'],
  [0x01161970, 'GFS2'],
  [0x47504653, 'GPFS'],
  [0x0bd00bd0, 'Lustre'],
  [0xaad7aaea, 'PanFS'],
  [0x786f4256, 'vboxsf'],
]);

/** Returns the name of a directory's file system if it is a shared one, and otherwise `null`. */
export async function sharedVolumeOf(files: FileSystem, folder: string): Promise<string | null> {
  if (process.platform !== 'linux') return null;
  try {
    return SHARED_TYPES.get(await files.typeOf(folder)) ?? null;
  } catch (error) {
    // A failing volume must not pass for a local one. Other errors come from a runtime or sandbox without `statfs`.
    if (errorCode(error) === 'EIO') throw error;
    return null;
  }
}
