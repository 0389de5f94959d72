import { Compacted, type Entry, type WatchEvent } from '@dsys/kv';
import { Option } from 'commander';
import { type CommandSpec, integerOption } from '../../shared/command.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { keyJson, showLines, showText } from '../../shared/key.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { entryJson, showBytes, writeDocument } from './output.ts';

interface GetOptions extends ConnectionOptions {
  readonly prefix?: true;
  readonly limit?: number;
  readonly keysOnly?: true;
  readonly revision?: number;
  readonly stale?: true;
  readonly raw?: true;
}

/** `dsys kv get`: prints one value, or the keys with a prefix. */
export const getCommand: CommandSpec<GetOptions> = {
  name: 'get',
  summary: 'print a key’s value, or all keys with a prefix',
  description:
    'Prints the value, and exits with 1 if the key does not exist. With --prefix, prints a line of KEY<TAB>VALUE for each key, ' +
    'all at one revision. Control characters are escaped, except for the line breaks in a single value.',
  operands: [['<key>', 'the key, or the prefix']],
  options: [
    new Option('--prefix', 'select all keys that start with <key>'),
    integerOption('--limit <n>', 'print at most this many keys', 1, Number.MAX_SAFE_INTEGER),
    new Option('--keys-only', 'print the keys without their values'),
    integerOption('--revision <n>', 'read at a past revision', 1, Number.MAX_SAFE_INTEGER),
    new Option('--stale', 'read the member’s own copy, which needs no majority but may miss writes'),
    new Option('--raw', 'write the exact bytes of one value, to a file or a pipe').conflicts([
      'prefix',
      'keysOnly',
      'json',
    ]),
    ...connectionOptions(),
  ],
  json: 'one JSON object per key: kind "dsys-kv-entry"',
  examples: [
    ['dsys kv get greeting', 'print one value'],
    ['dsys kv get "" --prefix --keys-only', 'list all keys'],
    ['dsys kv get logo --raw > logo.png', 'save a binary value'],
  ],
  async run(context, { json, prefix, limit, keysOnly, revision, stale, raw, ...connection }, [key]) {
    if (raw && context.io.stdout.isTTY) {
      throw usageError('--raw does not write to a terminal', 'Redirect the output to a file or a pipe.');
    }

    const print = (entry: Entry): Promise<void> => {
      if (json) return writeDocument(context, 'entry', { ...entryJson(entry), ...(keysOnly && { value: undefined }) });
      if (raw) return context.write(entry.value);
      if (keysOnly) return context.write(`${showBytes(entry.keyBytes)}\n`);
      return context.write(
        `${prefix ? `${showBytes(entry.keyBytes)}\t${showBytes(entry.value)}` : showLines(entry.text())}\n`,
      );
    };

    return withClient(context, connection, async (kv) => {
      let found = 0;
      for await (const entry of kv.scan({
        ...(prefix ? { prefix: key } : { key }),
        limit,
        keysOnly,
        revision,
        stale,
      })) {
        found++;
        await print(entry);
      }

      if (prefix || found > 0) return EXIT.ok;

      context.note(`there is no key ${showText(key!, 200)}`);
      return EXIT.finding;
    });
  },
};

interface WatchOptions extends ConnectionOptions {
  readonly prefix?: true;
  readonly fromRevision?: number;
}

/** `dsys kv watch`: prints changes until it is interrupted. */
export const watchCommand: CommandSpec<WatchOptions> = {
  name: 'watch',
  summary: 'print the changes of a key, or of all keys with a prefix',
  description:
    'Prints a line of REVISION<TAB>put<TAB>KEY<TAB>VALUE or REVISION<TAB>delete<TAB>KEY for each change, until Ctrl-C. ' +
    'If an endpoint fails, the watch continues on another without a gap. Control characters are escaped.',
  operands: [['<key>', 'the key, or the prefix']],
  options: [
    new Option('--prefix', 'select all keys that start with <key>'),
    integerOption('--from-revision <n>', 'start at a past revision', 1, Number.MAX_SAFE_INTEGER),
    ...connectionOptions(),
  ],
  json: 'one JSON object per change: kind "dsys-kv-event"',
  examples: [['dsys kv watch config/ --prefix', 'follow the configuration']],
  run: (context, { json, prefix, fromRevision, ...connection }, [key]) =>
    withClient(context, connection, async (kv) => {
      const watcher = kv.watch({ ...(prefix ? { prefix: key } : { key }), fromRevision, signal: context.signal });
      try {
        await watcher.ready;
        if (context.io.stderr.isTTY) context.note('waiting for changes; press Ctrl-C to stop');
        for await (const event of watcher) {
          await (json ? writeDocument(context, 'event', eventJson(event)) : context.write(eventLine(event)));
        }
      } catch (error) {
        if (error instanceof Compacted) {
          throw inputError(
            'the changes have been compacted',
            `The oldest available revision is ${error.compactRevision}.`,
          );
        }
        if (!context.io.signal.aborted) throw error;
      }

      // A watch has no other end, so Ctrl-C needs no message.
      if (!context.io.signal.aborted) context.throwIfStopped();
      return EXIT.interrupted;
    }),
};

const eventJson = ({ type, revision, keyBytes, entry }: WatchEvent): object => ({
  type,
  revision,
  ...(entry === null ? keyJson(keyBytes) : entryJson(entry)),
});

const eventLine = ({ type, revision, keyBytes, entry }: WatchEvent): string =>
  `${revision}\t${type}\t${showBytes(keyBytes)}${entry === null ? '' : `\t${showBytes(entry.value)}`}\n`;
