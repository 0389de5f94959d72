/** Restores backups into temporary directories. */
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { type RestoreOptions, restoreKv } from '../src/index.ts';

export const folder = newFolder('dsys-kv-restore-');
let directories = 0;
export const newDir = () => join(folder, `${++directories}`, 'data');

export async function bytesOf(chunks: AsyncIterable<Uint8Array>) {
  const all: Uint8Array[] = [];
  for await (const chunk of chunks) all.push(chunk);
  return Buffer.concat(all);
}

export const restore = (backup: RestoreOptions['backup'], dir: string, changes: Partial<RestoreOptions> = {}) =>
  restoreKv({ backup, dir, name: 'new', id: 'n1', address: '127.0.0.1:7000', ...changes });
