/** A backup of a running node, as a file. */
import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { link, open, rename, stat, unlink } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { dirname, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { Option } from 'commander';
import { numberOption } from './command.ts';
import type { Context } from './context.ts';
import { CommandError, inputError, usageError } from './exit.ts';
import { cannotRead, syncFolder } from './file.ts';
import { type Operators, reasonOf, type StatusAtLeast } from './operators.ts';
import { startProgress } from './progress.ts';
import { byteSize } from './table.ts';

export interface BackupTimeout {
  /** Maximum time without progress, in seconds. */
  readonly timeout: number;
}

export const backupTimeoutOption = (): Option =>
  numberOption(
    '--timeout <seconds>',
    'maximum time without progress of the snapshot or download',
    0.001,
    86_400,
  ).default(60);

export interface RescueFlag {
  readonly rescue?: boolean;
}

export const rescueOption = (): Option =>
  new Option('--rescue', 'after data directories were lost: back up the memory of the node that has applied the most');

/** The node to back up, the output file, and a function that reads it. `S` describes the file's contents. */
interface Wanted<S> extends BackupTimeout, RescueFlag {
  readonly url: string;
  readonly file: string;
  readonly read: (
    chunks: AsyncIterable<Uint8Array>,
  ) => Promise<{ readonly snapshot: S; readonly bytes: AsyncIterable<Uint8Array> }>;
}

/** Throws an input error if the file exists. A backup never overwrites a file. */
export async function refuseExisting(file: string): Promise<void> {
  if (await stat(file).catch(() => null)) throw inputError(`the file ${file} already exists`, 'Choose another name.');
}

/** Interval between status checks while waiting for the node's response, in milliseconds. The first check is sooner. */
const POLL_MS = 5_000;
const FIRST_POLL_MS = 1_000;

const NO_STATE_REMEDY =
  'Keep all members running, and retry. If that fails too, remove this URL from --url to rescue the next member. ' +
  'If that member has applied less, its backup may lack acknowledged writes.';

/** Messages for the outcomes with which a node can reject a backup request. */
const REASONS: Readonly<Record<string, string>> = {
  'no-snapshot':
    'the log is still empty, or the node can’t write a snapshot because its disk is full or failing, or its state can’t be serialized',
  'no-state': 'its state is incomplete, is stuck in an update, has diverged or can’t be serialized',
  unknown: 'it timed out waiting for a quorum',
  'not-leader': 'it does not currently know a leader',
  'other-change': 'a membership change is in progress',
  'change-under-way': 'a membership change is in progress',
  unavailable: 'it is not in the store',
};

type OperatorClient = Pick<Operators<StatusAtLeast>, 'open' | 'ask'>;

/**
 * Reports the progress of a node's snapshot, and rejects once there has been none for `timeoutMs`. While the node writes
 * no snapshot, as when it waits for a quorum or encodes a rescue backup, each response to a status request counts as progress.
 */
async function watchSnapshot(
  context: Context,
  operators: OperatorClient,
  { url, activity }: { readonly url: string; readonly activity: string },
  timeoutMs: number,
  signal: AbortSignal,
): Promise<never> {
  await sleep(Math.min(FIRST_POLL_MS, timeoutMs), undefined, { signal });
  context.note(`${url} is ${activity}: waiting`);
  let lastBytes: unknown;
  let progressAt = performance.now();
  for (;;) {
    const status: object = await operators.ask(url, 'status', undefined, { timeoutMs, signal });
    const { snapshotWrittenBytes: bytes } = status as { readonly snapshotWrittenBytes?: unknown };
    if (bytes === undefined || bytes !== lastBytes) {
      progressAt = performance.now();
      if (typeof bytes === 'number') context.note(`${byteSize(bytes)} of the snapshot written`);
    } else if (performance.now() - progressAt >= timeoutMs) {
      throw new Error(`its snapshot has made no progress for ${timeoutMs / 1000} s`);
    }
    lastBytes = bytes;
    await sleep(Math.min(POLL_MS, timeoutMs / 4), undefined, { signal });
  }
}

/** Resolves to the node's response, which arrives after it has taken a snapshot. That can take minutes. */
async function answerOf(
  context: Context,
  operators: OperatorClient,
  url: string,
  timeoutMs: number,
  rescue: boolean,
): Promise<IncomingMessage> {
  const [request, over] = [new AbortController(), new AbortController()];
  const response = operators.open(url, rescue ? 'rescue' : 'backup', undefined, 0, request.signal);
  const activity = rescue ? 'encoding its state' : 'confirming its log with a quorum and taking a snapshot';
  const stall = watchSnapshot(context, operators, { url, activity }, timeoutMs, over.signal);
  try {
    return await Promise.race([response, stall]);
  } catch (error) {
    request.abort();
    context.throwIfStopped();
    throw inputError(`${url} returned no backup: ${reasonOf(error)}`, 'Retry, use another node, or raise --timeout.');
  } finally {
    over.abort();
  }
}

/** Throws an error with the reason if the response is not a backup. */
async function refuseOther(url: string, response: IncomingMessage): Promise<void> {
  if (response.statusCode === 200) return;
  let text = '';
  for await (const chunk of response) text = (text + String(chunk)).slice(0, 1000);
  const outcome = /"outcome":"([a-z-]+)"/.exec(text)?.[1] ?? `HTTP ${response.statusCode}`;
  const remedy = outcome === 'no-state' ? NO_STATE_REMEDY : 'Retry, or use another node.';
  throw inputError(`${url} returned no backup: ${REASONS[outcome] ?? outcome}`, remedy);
}

/** Writes a node's backup of everything that is decided. */
export async function saveBackup<S>(
  context: Context,
  operators: OperatorClient,
  { url, file, read, timeout, rescue = false }: Wanted<S>,
): Promise<S> {
  const timeoutMs = Math.ceil(timeout * 1000);
  const response = await answerOf(context, operators, url, timeoutMs, rescue);
  response.setTimeout(timeoutMs, () => response.destroy(new Error(`no data for ${timeout} s`)));
  await refuseOther(url, response);

  return saveFile(context, {
    file,
    responses: [response],
    async read(chunks) {
      const { snapshot, bytes } = await read(chunks);
      for await (const _ of bytes) context.throwIfStopped();
      return snapshot;
    },
  });
}

/** Requests backups from all nodes concurrently and concatenates them into one file. */
export async function saveBackups<B extends { readonly from: readonly string[] }>(
  context: Context,
  operators: Pick<OperatorClient, 'open'>,
  {
    nodes,
    file,
    read,
  }: { /** Ids and urls. */ readonly nodes: ReadonlyMap<string, string> } & Pick<Saved<B>, 'file' | 'read'>,
): Promise<B> {
  const over = new AbortController();

  const answered = async (url: string): Promise<IncomingMessage> => {
    const response = await operators.open(url, 'backup', undefined, POLL_MS, over.signal).catch((error: unknown) => {
      context.throwIfStopped();
      throw inputError(`${url} returned no backup: ${reasonOf(error)}`, 'Retry the command.');
    });
    response.setTimeout(0); // This response is idle until the preceding ones are written.
    await refuseOther(url, response);
    return response;
  };

  try {
    return await saveFile(context, {
      file,
      responses: await Promise.all(Array.from(nodes.values(), answered)),
      async read(chunks) {
        const backup = await read(chunks);
        for (const [id, url] of nodes) {
          if (!backup.from.includes(id)) {
            throw inputError(`${url} returned no backup: the response was empty`, 'Retry the command.');
          }
        }
        return backup;
      },
    });
  } finally {
    over.abort();
  }
}

/** The responses that make up the file. `read` verifies the whole file. */
interface Saved<B> {
  readonly file: string;
  readonly responses: readonly (Readable & Partial<Pick<IncomingMessage, 'headers'>>)[];
  readonly read: (chunks: AsyncIterable<Uint8Array>) => Promise<B>;
}

/** Writes a temporary file, syncs and verifies it, and then gives it its final name. */
export async function saveFile<B>(context: Context, { file, responses, read }: Saved<B>): Promise<B> {
  // Each call uses its own temporary file, because another call may still be writing.
  const draft = `${file}.${randomUUID().slice(0, 8)}.part`;
  const lengths = responses.map(({ headers }) => Number(headers?.['content-length']));
  const totalBytes = lengths.reduce((a, b) => a + b, 0) || undefined;
  const progress = startProgress(context.io, { name: file, unit: 'bytes', totalBytes });
  let backup: B;
  try {
    const target = await open(draft, 'w', 0o600).catch((error: Error) => {
      throw inputError(`${file} can't be written: ${error.message}`, 'Choose another location.');
    });
    try {
      let done = 0;
      for (const response of responses) {
        for await (const chunk of response as AsyncIterable<Uint8Array>) {
          await target.writeFile(chunk);
          done += chunk.length;
          progress.update(done, done);
        }
      }
      await target.sync();
    } finally {
      await target.close();
    }

    backup = await read(createReadStream(draft, { signal: context.signal }));
  } catch (error) {
    await unlink(draft).catch(() => undefined);
    context.throwIfStopped();
    if (error instanceof CommandError) throw error;
    throw inputError(
      `the backup could not be taken: ${reasonOf(error)}`,
      'The incomplete file was removed. Retry the command.',
    );
  } finally {
    progress.stop();
    for (const response of responses) response.destroy();
  }

  await publish(draft, file);
  return backup;
}

/** Gives a verified backup its final name. If that fails, the backup is kept. */
async function publish(draft: string, file: string): Promise<void> {
  await renameExclusively(draft, file).catch((error: unknown) => {
    throw inputError(
      `the backup could not be named ${file}: ${reasonOf(error)}`,
      `It is complete and verified, and remains in ${draft}. Rename or copy that file.`,
    );
  });

  await syncFolder(dirname(resolve(file))).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'EINVAL' || error.code === 'ENOTSUP') return; // This file system cannot sync a directory.
    throw inputError(
      `${file} is complete, but may not survive a power failure: ${reasonOf(error)}`,
      'Copy it to another disk.',
    );
  });
}

/** Renames a file. It rejects if the new name exists, which `rename` alone would replace. */
async function renameExclusively(from: string, to: string): Promise<void> {
  try {
    await link(from, to);
  } catch {
    return renameOverPlaceholder(from, to);
  }
  await unlink(from).catch(() => undefined);
}

/** Reserves the name with an empty file. That needs no hard links, but a crash can leave the empty file behind. */
async function renameOverPlaceholder(from: string, to: string): Promise<void> {
  await (await open(to, 'wx', 0o600)).close();
  try {
    await rename(from, to);
  } catch (error) {
    // A network file system may report an error for a rename that took effect.
    if ((await stat(to)).size === 0) await unlink(to);
    throw error;
  }
}

/** Passes a backup file to `use`. `invalidBackupCode` is the error code for an invalid backup. */
export async function fromBackup<T>(
  context: Context,
  { file, invalidBackupCode }: { readonly file: string; readonly invalidBackupCode: string },
  use: (chunks: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const stream = createReadStream(file, { signal: context.signal });
  try {
    return await use(stream);
  } catch (error) {
    context.throwIfStopped();
    const { code, message } = error as { code?: unknown; message: string };
    // The library's message refers to its own option, members[0].id.
    if (code === 'bad-option') throw usageError(message.replace(/^[\w.[\]]*?(\w+) must /, '--$1 must '));
    throw code === invalidBackupCode ? inputError(`${file}: ${message}`) : cannotRead(file, error);
  } finally {
    stream.destroy();
  }
}
