/**
 * The client's side of an import: it closes all shards to calls, sends the entries, verifies the copy, raises
 * `this.index`, and opens the shards again. No shard opens before the whole copy is verified. The client stores nothing,
 * so any process can resume.
 *
 * `docs/decisions/0103-shard-import.md` has the reasons.
 */
import { resolveOptions, wrongType } from '@dsys/codec';
import { NotApplied } from '../replicated/errors.ts';
import { integer } from '../replicated/integer.ts';
import { checkKeys, checkSize, MAX_VALUE_BYTES } from '../replicated/shards/limits.ts';
import { shardOf } from '../replicated/shards/store.ts';
import type { Summary } from '../replicated/shards/summary.ts';
import { type Deadline, interrupted } from '../service/deadline.ts';
import { isObject } from '../values/cbor/format.ts';
import { SHARD_FORMAT, shardFormat, type ValueFormat } from '../values/value-format.ts';
import { encodeValue } from '../values/values.ts';
import { accepted, checksumWith, type Endpoint, ImportStream, START_OVER } from './import-stream.ts';
import { callShard, type Links, readSummaries, totalKeys } from './links.ts';
import { untilAll } from './maintenance.ts';
import type { ImportOptions, ImportResult, Pages } from './types.ts';

/** The service from which pages come. */
interface Source extends Endpoint {
  export(): Pages<unknown>;
}

/** The number and the checksum of a sequence of entries. */
interface Digest {
  keys: number;
  checksum: number;
}

const sources = /* @__PURE__ */ new WeakMap<object, Source>();

/** Starts an export that an import can compare with its source. */
export function exportFrom(source: Source): Pages<unknown> {
  const pages = source.export();
  sources.set(pages, source);
  return pages;
}

export async function importPages(
  target: Endpoint,
  pages: Pages<unknown>,
  options: ImportOptions,
): Promise<ImportResult> {
  checkArguments(pages, options);
  const source = sources.get(pages);
  if (source !== undefined && source.stateVersion !== target.stateVersion) {
    throw new NotApplied(
      'rejected',
      `The export has state version ${source.stateVersion}, but this code imports version ${target.stateVersion}. Use the same definition for both, or convert the pages in a generator.`,
    );
  }

  const sourceBefore = source === undefined ? [] : await summariesOf(source);
  const streams = await begin(target);
  const copied = await copy(target, pages, streams, options);
  await verifyCounts(target, streams, copied, options);
  if (source !== undefined) await verifySource(source, sourceBefore, copied);
  await end(target, streams, Math.max(0, ...sourceBefore.map(({ frozenAt = 0 }) => frozenAt)));
  return { keys: copied.keys, skippedKeys: streams.reduce((sum, { stored }) => sum + stored.entries, 0) };
}

export async function abortImport(links: Links, deadline: Deadline): Promise<void> {
  const all = await readSummaries(links, deadline);
  const complete = all.findIndex(({ imported }) => imported?.isComplete);
  if (complete >= 0) {
    throw new NotApplied(
      'rejected',
      `The import has ended on shard ${complete}, which may have accepted writes since. Repeat import() with the same pages to end it on all shards, or import into a new service.`,
    );
  }

  for (const [shard, { imported }] of all.entries()) {
    if (imported !== undefined) {
      accepted(shard, await callShard(links, shard, deadline, '$abortImport', imported.attempt));
    }
  }
}

function checkArguments(pages: Pages<unknown>, options: ImportOptions): void {
  if (!isObject(pages) || !(Symbol.asyncIterator in pages || Symbol.iterator in pages)) {
    throw wrongType('pages', 'an iterable of pages, such as the result of export()', pages);
  }
  resolveOptions('import', options, { expectedKeys: true, onProgress: true });
  const { expectedKeys, onProgress } = options;
  if (expectedKeys !== undefined) integer('expectedKeys', expectedKeys, 0, Number.MAX_SAFE_INTEGER);
  if (onProgress !== undefined && typeof onProgress !== 'function') {
    throw wrongType('onProgress', 'a function', onProgress);
  }
}

const summariesOf = ({ links, newDeadline }: Endpoint): Promise<Summary[]> => readSummaries(links, newDeadline());

/** It checks all shards first, so that a mistaken call does not close the empty shards of a service that is in use. */
async function begin(target: Endpoint): Promise<ImportStream[]> {
  const { links, stateVersion, newDeadline } = target;
  const all = await untilAll(links, newDeadline(), ({ isOpen }) => isOpen);
  for (const [shard, { status, imported, frozenAt }] of all.entries()) {
    if (frozenAt !== undefined) accepted(shard, 'frozen');
    if (imported === undefined && status.keys + status.lockedKeys > 0) accepted(shard, 'in-use');
    if (status.stateVersion !== stateVersion) accepted(shard, 'other-state-version');
  }
  const replies = await Promise.all(all.map((_, shard) => callShard(links, shard, newDeadline(), '$beginImport')));
  return replies.map((reply, shard) => new ImportStream(target, shard, accepted(shard, reply)));
}

async function copy(
  target: Endpoint,
  pages: Pages<unknown>,
  streams: readonly ImportStream[],
  { onProgress }: ImportOptions,
): Promise<Digest> {
  const digest = { keys: 0, checksum: 0 };
  const format = shardFormat(streams.every(({ stored }) => stored.hasTemporal));
  for await (const page of pages) {
    if (target.newDeadline().signal?.aborted) throw interrupted('aborted');
    for (const [key, value] of encodeEntries(page, digest, format)) {
      const stream = streams[shardOf(key, streams.length)]!;
      stream.add(key, value);
      if (stream.isFull) await stream.flush();
    }
    onProgress?.({ keys: digest.keys });
  }

  await Promise.all(streams.map((stream) => stream.drain()));
  return digest;
}

/** Validates the entries of a page, and adds them to `digest`. */
function* encodeEntries(
  page: unknown,
  digest: Digest,
  format: ValueFormat,
): Generator<[key: string, value: Uint8Array]> {
  if (!Array.isArray(page)) throw wrongType('a page', 'an array of [key, value] pairs', page);

  for (const entry of page) {
    if (!Array.isArray(entry)) throw wrongType('an entry of a page', 'a [key, value] pair', entry);
    const [key, value] = entry;
    checkKeys([key]);
    const subject = `the value of ${JSON.stringify(key)}`;
    if (!isObject(value)) throw wrongType(subject, 'an object', value);
    const encoded = encodeValue(value, subject, false, format);
    checkSize(subject, encoded.length, MAX_VALUE_BYTES);
    digest.keys++;
    digest.checksum = checksumWith(digest.checksum, key, encoded);
    yield [key, encoded];
  }
}

const mismatch = (problem: string): NotApplied => new NotApplied('rejected', `The import has not ended: ${problem}`);

async function verifyCounts(
  target: Endpoint,
  streams: readonly ImportStream[],
  { keys }: Digest,
  { expectedKeys = keys }: ImportOptions,
): Promise<void> {
  if (keys !== expectedKeys) {
    throw mismatch(`the pages have ${keys} keys, but expectedKeys is ${expectedKeys}. Import the complete export.`);
  }

  const all = await summariesOf(target);
  for (const { shard, entries, stored } of streams) {
    const { status, imported } = all[shard]!;
    if (imported?.attempt !== stored.attempt) accepted(shard, 'superseded');
    if (!stored.isComplete && status.keys !== entries) {
      throw mismatch(
        `shard ${shard} stores ${status.keys} keys from ${entries} entries, so the pages repeat a key. ${START_OVER}`,
      );
    }
  }
}

/** A source that was not frozen throughout may have changed, so it is read a second time. */
async function verifySource(source: Source, before: readonly Summary[], copied: Digest): Promise<void> {
  const after = await summariesOf(source);
  if (totalKeys(after) !== copied.keys) {
    throw mismatch(
      `the source has ${totalKeys(after)} keys, but the pages had ${copied.keys}. The source must be frozen, and its export unread. ${START_OVER}`,
    );
  }
  if (after.every(({ frozenAt }, shard) => frozenAt !== undefined && frozenAt === before[shard]!.frozenAt)) return;

  const current = { keys: 0, checksum: 0 };
  for await (const page of source.export()) Array.from(encodeEntries(page, current, SHARD_FORMAT));
  if (current.checksum !== copied.checksum) {
    throw mismatch(`the source changed during the copy, so freeze() it first. ${START_OVER}`);
  }
}

/** It has the same order of shards as `abortImport`, so if the two race, the first shard decides for all. */
async function end(
  { links, newDeadline }: Endpoint,
  streams: readonly ImportStream[],
  lastIndex: number,
): Promise<void> {
  for (const { shard, stored } of streams) {
    if (stored.isComplete) continue;
    await callShard(links, shard, newDeadline(), '$raiseIndex', lastIndex);
    accepted(shard, await callShard(links, shard, newDeadline(), '$endImport', stored.attempt));
  }
}
