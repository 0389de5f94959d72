/** A backup of a running node, as a file. */
import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { link, open, stat, unlink } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from './context.js';
import { CommandError, inputError, usageError } from './exit.js';
import { cannotRead, syncFolder } from './file.js';
import { type Operators, reasonOf, type StatusAtLeast } from './operators.js';
import { startProgress } from './progress.js';

/** The node that is asked, the file to write, and the reader of such files; `S` says what is in it. */
interface Wanted<S> {
  readonly url: string;
  readonly file: string;
  readonly read: (
    chunks: AsyncIterable<Uint8Array>,
  ) => Promise<{ readonly snapshot: S; readonly bytes: AsyncIterable<Uint8Array> }>;
}

/** Throws an input error where the file is there already: a backup is never written over another. */
export async function refuseExisting(file: string): Promise<void> {
  if (await stat(file).catch(() => null)) throw inputError(`the file ${file} is there already`, 'Choose another name.');
}

/** The node is looked after so often while it makes no answer, in milliseconds; the first time sooner. */
const LOOK_MS = 5_000;
const FIRST_LOOK_MS = 1_000;

/** Outcomes of a node that gave no backup. */
const REASONS: Readonly<Record<string, string>> = {
  'no-snapshot': 'there is nothing in the log yet, or the node’s disk can’t take a snapshot, since it is full or fails',
  unknown: 'it has waited for a quorum, and too few voters have answered in time',
  'not-leader': 'it knows no leader just now',
  'other-change': 'the nodes of the store change just now',
  'change-under-way': 'the members change just now',
  unavailable: 'it is not in the store',
};

type Asking = Pick<Operators<StatusAtLeast>, 'open' | 'ask'>;

/**
 * Resolves to the node's answer, which comes once its snapshot is taken. That may take minutes, so this says what the command waits for,
 * and gives up only when the node no longer tells its status.
 */
async function answerOf(context: Context, operators: Asking, url: string): Promise<IncomingMessage> {
  const [request, over] = [new AbortController(), new AbortController()];
  const response = operators.open(url, 'backup', undefined, 0, request.signal);
  const standstill = (async (): Promise<never> => {
    await sleep(FIRST_LOOK_MS, undefined, over);
    context.note(`${url} asks a quorum what the log has, and then takes a snapshot: waiting for that`);
    for (;;) {
      await operators.ask(url, 'status');
      await sleep(LOOK_MS, undefined, over);
    }
  })();
  try {
    return await Promise.race([response, standstill]);
  } catch (error) {
    request.abort();
    context.throwIfStopped();
    throw inputError(`${url} gave no backup: ${reasonOf(error)}`, 'Ask again, or another node.');
  } finally {
    over.abort();
  }
}

/** Throws where the node gave no backup, and says why. */
async function refuseOther(url: string, response: IncomingMessage): Promise<void> {
  if (response.statusCode === 200) return;
  let text = '';
  for await (const chunk of response) text = (text + String(chunk)).slice(0, 1000);
  const outcome = /"outcome":"([a-z-]+)"/.exec(text)?.[1] ?? `HTTP ${response.statusCode}`;
  throw inputError(`${url} gave no backup: ${REASONS[outcome] ?? outcome}`, 'Ask again, or another node.');
}

/** Writes a node's backup of everything that is decided. */
export async function saveBackup<S>(context: Context, operators: Asking, { url, file, read }: Wanted<S>): Promise<S> {
  const response = await answerOf(context, operators, url);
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

/** Writes what all these nodes have, asked for at the same time, one behind the other. */
export async function saveBackups<B extends { readonly from: readonly string[] }>(
  context: Context,
  operators: Pick<Asking, 'open'>,
  {
    nodes,
    file,
    read,
  }: { /** Ids and urls. */ readonly nodes: ReadonlyMap<string, string> } & Pick<Saved<B>, 'file' | 'read'>,
): Promise<B> {
  const over = new AbortController();
  const answered = async (url: string): Promise<IncomingMessage> => {
    const response = await operators.open(url, 'backup', undefined, LOOK_MS, over.signal).catch((error: unknown) => {
      context.throwIfStopped();
      throw inputError(`${url} gave no backup: ${reasonOf(error)}`, 'Ask again.');
    });
    response.setTimeout(0); // Its bytes wait until those of the nodes before it are written.
    await refuseOther(url, response);
    return response;
  };
  try {
    return await saveFile(context, {
      file,
      responses: await Promise.all(Array.from(nodes.values(), answered)),
      async read(chunks) {
        const backup = await read(chunks);
        for (const [id, url] of nodes)
          if (!backup.from.includes(id)) throw inputError(`${url} gave no backup: its answer was empty`, 'Ask again.');
        return backup;
      },
    });
  } finally {
    over.abort();
  }
}

/** The answers that make the file. `read` reads it to its last byte. */
interface Saved<B> {
  readonly file: string;
  readonly responses: readonly IncomingMessage[];
  readonly read: (chunks: AsyncIterable<Uint8Array>) => Promise<B>;
}

/** The file gets its name once it is on disk and was read again to its last byte. */
async function saveFile<B>(context: Context, { file, responses, read }: Saved<B>): Promise<B> {
  // Each call has a draft of its own, since another call may still be writing.
  const draft = `${file}.${randomUUID().slice(0, 8)}.part`;
  const lengths = responses.map(({ headers }) => Number(headers['content-length']));
  const totalBytes = lengths.reduce((a, b) => a + b, 0) || undefined;
  const progress = startProgress(context.io, { name: file, unit: 'bytes', totalBytes });
  try {
    const target = await open(draft, 'w', 0o600).catch((error: Error) => {
      throw inputError(`${file} can't be written: ${error.message}`, 'Name another place.');
    });
    try {
      let done = 0;
      for (const response of responses)
        for await (const chunk of response as AsyncIterable<Uint8Array>) {
          await target.writeFile(chunk);
          done += chunk.length;
          progress.update(done, done);
        }
      await target.sync();
    } finally {
      await target.close();
    }
    const backup = await read(createReadStream(draft, { signal: context.signal }));
    await link(draft, file); // fails if another program has created this file meanwhile
    await syncFolder(dirname(resolve(file)));
    return backup;
  } catch (error) {
    context.throwIfStopped();
    if (error instanceof CommandError) throw error;
    throw inputError(
      `the backup could not be taken: ${reasonOf(error)}`,
      'The unfinished file was removed. Ask again.',
    );
  } finally {
    progress.stop();
    for (const response of responses) response.destroy();
    await unlink(draft).catch(() => undefined);
  }
}

/** Lets `use` read a backup. Files that are no backup have the error code `wrong`. */
export async function fromBackup<T>(
  context: Context,
  { file, wrong }: { readonly file: string; readonly wrong: string },
  use: (chunks: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const stream = createReadStream(file, { signal: context.signal });
  try {
    return await use(stream);
  } catch (error) {
    context.throwIfStopped();
    const { code, message } = error as { code?: unknown; message: string };
    // The package names its own option: members[0].id.
    if (code === 'bad-option') throw usageError(message.replace(/^[\w.[\]]*?(\w+) must /, '--$1 must '));
    throw code === wrong ? inputError(`${file}: ${message}`) : cannotRead(file, error);
  } finally {
    stream.destroy();
  }
}
