import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { refuseExisting, saveFile } from '../../shared/backup-file.ts';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { byteSize } from '../../shared/table.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { writeDocument } from './output.ts';

/** The first chunk arrives only after the member has written a snapshot. */
const TIMEOUT_SECONDS = 120;
const DIGEST_BYTES = 32;

/** `dsys kv backup`: writes a member's snapshot into a file. */
export const backupCommand: CommandSpec<ConnectionOptions> = {
  name: 'backup',
  summary: 'take an online backup',
  description:
    'Writes the same file as etcdctl snapshot save. It gets its name after it has been synced and its SHA-256 has been verified. ' +
    'An existing file is never overwritten. For a member without an etcd endpoint, use dsys raft backup. ' +
    'It can also back up etcd itself, and dsys kv restore accepts that file.',
  operands: [['<file>', 'the file to write']],
  options: connectionOptions(TIMEOUT_SECONDS),
  json: 'one JSON object: kind "dsys-kv-backup"',
  examples: [['dsys kv backup monday.backup --endpoints 10.0.0.1:2379', 'back the cluster up']],
  async run(context, { json, ...connection }, [file]) {
    await refuseExisting(file!);
    const bytes = await withClient(context, connection, (kv) =>
      saveFile(context, { file: file!, responses: [Readable.from(kv.snapshot())], read: verifiedLength }),
    );
    await (json ? writeDocument(context, 'backup', { file, bytes }) : context.write(`${file}: ${byteSize(bytes)}\n`));
    return EXIT.ok;
  },
};

/** A snapshot from etcd's API ends with the SHA-256 of the preceding bytes. */
export async function verifiedLength(chunks: AsyncIterable<Uint8Array>): Promise<number> {
  const digest = createHash('sha256');
  let tail = Buffer.alloc(0);
  let length = 0;
  for await (const chunk of chunks) {
    const held = Buffer.concat([tail, chunk]);
    digest.update(held.subarray(0, -DIGEST_BYTES));
    tail = held.subarray(-DIGEST_BYTES);
    length += chunk.length;
  }

  if (!digest.digest().equals(tail)) throw new Error('its SHA-256 checksum does not match');
  return length;
}
