/**
 * Frozen data is stored in tar archives with Brotli compression. Most of it is the preallocated space of log segments,
 * so each cluster has its own archive, and a test decompresses only the cluster that it opens.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { Readable } from 'node:stream';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { UPGRADE_STEPS } from './intended-breaks.ts';
import { dataFolderOf, PROGRAMS_FILE, type Release, UNPACKED } from './releases.ts';

/** The contents of files, by their relative path with forward slashes. */
type Files = ReadonlyMap<string, Buffer>;

/** The archive of the files that belong to no cluster's directory: backups, and the contents that the release read. */
const LOOSE_FILES = 'files';

/** Data is mostly zeros, which a higher quality compresses slowly and hardly better. */
const DATA_QUALITY = 5;

const archiveOf = (release: Release, name: string): string => join(dataFolderOf(release), `${name}.tar.br`);

/** Writes a frozen cluster's directories into `to`. With `members`, it writes only theirs. */
export async function extractCluster(release: Release, name: string, to: string, members?: readonly string[]) {
  for (const [path, contents] of readArchive(archiveOf(release, name))) {
    if (members !== undefined && !members.includes(path.split('/')[0]!)) continue;
    await mkdir(dirname(join(to, path)), { recursive: true });
    await writeFile(join(to, path), contents);
  }
}

/** Returns a frozen file. A path with a slash, such as `pbft/cluster.json`, is inside a cluster. */
export function frozenFile(release: Release, path: string): Buffer {
  const [name, ...inside] = path.includes('/') ? path.split('/') : [LOOSE_FILES, path];
  const archive = archiveOf(release, name!);
  const contents = readArchive(archive).get(inside.join('/'));
  if (contents === undefined) throw new Error(`${archive} has no file ${inside.join('/')}.`);
  return contents;
}

/** Returns a frozen backup in chunks, as a file stream would. */
export function frozenBackup(release: Release, path: string): AsyncIterable<Uint8Array> {
  const [bytes, chunkBytes] = [frozenFile(release, path), 16_384];
  const length = Math.ceil(bytes.length / chunkBytes);
  return Readable.from(Array.from({ length }, (_, i) => bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes)));
}

/** Writes a release's archives: one for each directory in `folder`, and one for its other files. Sockets are omitted. */
export async function archiveData(release: Release, folder: string): Promise<void> {
  const archives = new Map<string, Map<string, Buffer>>();
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  for (const path of files.map((file) => relative(folder, file).replaceAll(sep, '/')).sort()) {
    const [name, ...inside] = path.includes('/') ? path.split('/') : [LOOSE_FILES, path];
    if (!archives.has(name!)) archives.set(name!, new Map());
    archives.get(name!)!.set(inside.join('/'), await readFile(join(folder, path)));
  }
  for (const [name, contents] of archives) await writeArchive(archiveOf(release, name), contents, DATA_QUALITY);
}

/**
 * Returns the directory of the latest release's programs, after writing those that are missing or differ there. Several test
 * files may do so at the same time, so each file appears at once, by a rename.
 */
export function unpackPrograms(): string {
  const partial = join(UNPACKED, `${randomUUID()}.partial`);
  for (const [path, frozen] of readArchive(PROGRAMS_FILE)) {
    const step = UPGRADE_STEPS[path];
    const contents = step === undefined ? frozen : Buffer.from(`${frozen}`.replace(...step));
    const file = join(UNPACKED, path);
    if (existsSync(file) && readFileSync(file).equals(contents)) continue;

    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(partial, contents);
    renameSync(partial, file);
  }
  return UNPACKED;
}

export function writeArchive(file: string, contents: Files, quality?: number): Promise<void> {
  return writeCompressed(file, toTar(contents), quality);
}

export async function writeCompressed(
  file: string,
  bytes: Uint8Array,
  quality = constants.BROTLI_MAX_QUALITY,
): Promise<void> {
  // The window of 16 MiB spans several members' segments, which are almost the same.
  const params = { [constants.BROTLI_PARAM_QUALITY]: quality, [constants.BROTLI_PARAM_LGWIN]: 24 };
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, brotliCompressSync(bytes, { params }));
}

export const readCompressed = (file: string): Buffer =>
  brotliDecompressSync(readFileSync(file), { chunkSize: 1 << 20 });

/** A tar archive is a sequence of blocks: for each file a header, and then its padded contents. */
const BLOCK_BYTES = 512;
/** The byte ranges of the header's fields. Numbers are in octal. */
const NAME = [0, 100] as const;
const MODE = [100, 108] as const;
const SIZE = [124, 136] as const;
const CHECKSUM = [148, 156] as const;

const padded = (length: number): number => Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;

/** It records no times or owners, so the same files give the same bytes. */
function toTar(files: Files): Buffer {
  const parts: Buffer[] = [];
  for (const [path, contents] of files) {
    if (Buffer.byteLength(path) >= NAME[1]) throw new Error(`${path} is too long for a tar header. Shorten it.`);
    const header = Buffer.alloc(BLOCK_BYTES);
    const writeNumber = (value: number, [start, end]: readonly [number, number]) =>
      header.write(`${value.toString(8).padStart(end - start - 1, '0')}\0`, start);
    header.write(path, NAME[0]);
    writeNumber(0o644, MODE);
    writeNumber(contents.length, SIZE);
    const checksum = header.fill(' ', ...CHECKSUM).reduce((sum, byte) => sum + byte, 0);
    writeNumber(checksum, CHECKSUM);
    parts.push(header, contents, Buffer.alloc(padded(contents.length) - contents.length));
  }
  return Buffer.concat([...parts, Buffer.alloc(2 * BLOCK_BYTES)]);
}

function readArchive(file: string): Files {
  const tar = readCompressed(file);
  const files = new Map<string, Buffer>();
  // An empty block ends the archive.
  for (let offset = 0; tar[offset]! > 0;) {
    const header = tar.subarray(offset, offset + BLOCK_BYTES);
    const size = Number.parseInt(header.toString('ascii', ...SIZE), 8);
    offset += BLOCK_BYTES;
    files.set(header.toString('utf8', NAME[0], header.indexOf(0)), tar.subarray(offset, offset + size));
    offset += padded(size);
  }
  return files;
}
