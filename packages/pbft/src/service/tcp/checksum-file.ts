/** Stores a member's state checksums in its directory. */
import { readFile, rename, writeFile } from 'node:fs/promises';
import type { Log } from '@dsys/core/driver';
import type { Storage } from '@dsys/wal';
import type { ChecksumFile } from '../replay-verifier.ts';
import type { StateChecksum } from '../replicated/state-machine.ts';
import type { Directory } from './directory.ts';

const VERSION = 1;

const isValid = ({ index, checksum }: StateChecksum): boolean =>
  Number.isSafeInteger(index) && /^[0-9a-f]{64}$/.test(checksum);

/** An unreadable file counts as empty. So does that of another key, because a new key starts a new log. */
export async function openChecksumFile(
  { path: dir, publicKey }: Directory,
  log: Log,
  storage: Pick<Storage, 'status'>,
): Promise<ChecksumFile> {
  const path = `${dir}/state-checksums.json`;
  let saved: StateChecksum[] = [];
  try {
    const file = JSON.parse(await readFile(path, 'utf8'));
    if (file.version === VERSION && file.publicKey === publicKey) saved = file.checksums.filter(isValid);
  } catch (error) {
    if ((error as { readonly code?: string }).code !== 'ENOENT') {
      log('warn', 'the state checksums are unreadable, so the replay is not verified', { path, error: String(error) });
    }
  }

  return {
    dir,
    path,
    saved,
    async write(checksums) {
      if (storage.status().missingDirectory !== undefined) return;
      await writeFile(`${path}.new`, JSON.stringify({ version: VERSION, publicKey, checksums }), { flush: true });
      await rename(`${path}.new`, path);
    },
  };
}
