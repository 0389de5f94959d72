/** The files and directories that `restoreKv` accepts and refuses. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { inChunks } from '@dsys/machine-kit';
import { testCluster } from '@dsys/raft/service-testing';
import { expect, onTestFinished, test } from 'vitest';
import { paddingAfter } from '../../src/driver/backup/backup-trailer.ts';
import { openKv } from '../../src/index.ts';
import { bytesOf, folder, newDir, restore } from '../restore-harness.ts';

async function makeBackups() {
  await using kv = await openKv();
  await kv.put('large', new Uint8Array(300_000).fill(7));
  const plain = await bytesOf(await kv.backup());
  const padded = Buffer.concat([plain, paddingAfter(plain.length)]);
  return { plain, withTrailer: Buffer.concat([padded, createHash('sha256').update(padded).digest()]) };
}
const made = await makeBackups();

test('a file is restored into a new file system', async () => {
  const [file, dir] = [join(folder, 'backup'), newDir()];
  mkdirSync(join(dir, 'lost+found'), { recursive: true });
  writeFileSync(file, made.withTrailer);
  expect(await restore(file, dir)).toMatchObject({ revision: 2, keys: 1 });
});

test('a stream is restored although its header spans chunks', async () => {
  const chunks = Readable.from([made.plain.subarray(0, 7), made.plain.subarray(7)]);
  expect(await restore(chunks, newDir())).toMatchObject({ revision: 2, keys: 1 });
});

test.each([
  ['an empty dir', () => ({ dir: '' }), 'dir must be the path'],
  ['a number as dir', () => ({ dir: 1 }), 'dir must be the path'],
  ['a number as backup', () => ({ backup: 1 }), 'backup must be a path'],
  ['a stream of text', () => ({ backup: Readable.from(['text']) }), 'a chunk of backup must be'],
])('%s is refused', (_, changes, message) =>
  expect(restore(inChunks(made.plain, 65_536), newDir(), changes() as never)).rejects.toThrow(message),
);

const flipped = (bytes: Buffer, at: number) => bytes.with(at, bytes.at(at)! ^ 1);

test.each<[string, () => Uint8Array, string]>([
  ['is empty', () => Buffer.alloc(0), 'it is empty'],
  ['has 19 bytes', () => Buffer.alloc(19), 'it is cut short'],
  ['has only the magic number of bbolt', () => Buffer.alloc(20, 'edda0ced', 'hex'), 'it is cut short'],
  ['is text', () => Buffer.from('This is not a backup of anything.'), 'does not start with the header'],
  ['ends in its header', () => made.plain.subarray(0, 40), 'it is cut short'],
  ['ends in its snapshot', () => made.withTrailer.subarray(0, 200_000), 'its end is missing'],
  ['ends in its trailer', () => made.withTrailer.subarray(0, -1), 'trailer is cut short'],
  ['has a flipped bit in its header', () => flipped(made.plain, 30), 'checksum'],
  ['has a flipped bit in its snapshot', () => flipped(made.plain, 100_000), 'its checksum does not match'],
  ['has a flipped bit in its trailer', () => flipped(made.withTrailer, -1), 'SHA-256 checksum does not match'],
  ['has trailing bytes', () => Buffer.concat([made.withTrailer, Buffer.of(0)]), 'trailing bytes'],
])('a file that %s is refused, and leaves nothing behind', async (_, bytes, cause) => {
  const dir = newDir();
  await expect(restore(inChunks(bytes(), 4_096), dir)).rejects.toMatchObject({
    name: 'WrongBackup',
    message: expect.stringContaining(cause),
  });
  expect(existsSync(join(dir, '..'))).toBe(false);
});

test('the backup of another Raft service is refused, and an existing directory stays empty', async () => {
  const other = await testCluster({ members: ['n1'], state: { count: 0 }, commands: {} });
  onTestFinished(() => other.close());
  const backup = await other.member('n1').node.backup();
  if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
  const dir = newDir();
  mkdirSync(dir, { recursive: true });
  await expect(restore(backup.bytes, dir)).rejects.toThrow('it holds another Raft service');
  expect(readdirSync(dir)).toEqual([]);
});

test('a directory with files, the old name and a malformed address are refused', async () => {
  const dir = newDir();
  const backup = () => inChunks(made.plain, 65_536);
  await expect(restore(backup(), dir, { name: 'kv' })).rejects.toThrow('name must be different');
  await expect(restore(backup(), dir, { address: 'nowhere' })).rejects.toMatchObject({ option: 'address' });
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, 'mine'), '');
  await expect(restore(backup(), dir)).rejects.toThrow('dir must be an empty directory');
  expect(readdirSync(dir)).toEqual(['mine']);
});

test('an aborted restore releases its source, and leaves nothing behind', async () => {
  const [dir, controller] = [newDir(), new AbortController()];
  let isReleased = false;
  async function* source() {
    try {
      yield made.plain.subarray(0, 100_000);
      controller.abort(new Error('stop'));
      yield made.plain.subarray(100_000);
    } finally {
      isReleased = true;
    }
  }
  await expect(restore(source(), dir, { signal: controller.signal })).rejects.toThrow('stop');
  expect([isReleased, existsSync(dir)]).toEqual([true, false]);
});
