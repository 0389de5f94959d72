import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { Option } from 'commander';
import { type CommandSpec, integerOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { cannotRead, nameOf } from '../../shared/file.ts';
import { plural } from '../../shared/table.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { hexOf, writeDocument } from './output.ts';

interface PutOptions extends ConnectionOptions {
  readonly valueFile?: string;
  readonly ttl?: number;
}

/** `dsys kv put`: writes one key. */
export const putCommand: CommandSpec<PutOptions> = {
  name: 'put',
  summary: 'write a key',
  description:
    'Writes the value, and prints the revision of the write. Put -- before a key or value that starts with a hyphen.',
  operands: [
    ['<key>', 'the key'],
    ['[value]', 'the value, unless --value-file is given'],
  ],
  options: [
    new Option('--value-file <file>', 'file with the exact bytes of the value, or - for stdin'),
    integerOption('--ttl <seconds>', 'attach a new lease, so that the key expires', 1, 9_000_000_000),
    ...connectionOptions(),
  ],
  json: 'one JSON object: kind "dsys-kv-put"',
  examples: [
    ['dsys kv put greeting hello', 'write a value'],
    ['dsys kv put maintenance on --ttl 600', 'write a key that expires in ten minutes'],
  ],
  async run(context, { json, valueFile, ttl, ...connection }, [key, text]) {
    if ((text === undefined) === (valueFile === undefined)) {
      throw usageError('put needs exactly one value', 'Give it after the key, or with --value-file (- for stdin).');
    }

    const value = text ?? (await readValue(context, valueFile!));
    return withClient(context, connection, async (kv) => {
      // The JSON output has the lease's ID, which only an explicit grant returns.
      const lease = json && ttl !== undefined ? (await kv.backend.grantLease(ttl, 0n)).id : undefined;
      const { revision } = await kv.put(key!, value, lease === undefined ? { ttlSeconds: ttl } : { lease });
      if (json) {
        await writeDocument(context, 'put', { revision, lease: lease === undefined ? null : hexOf(lease) });
      } else {
        await context.write(`written at revision ${revision}\n`);
      }
      return EXIT.ok;
    });
  },
};

/** Above the request size that any server is configured for in practice. */
const MAX_VALUE_BYTES = 32 * 2 ** 20;

async function readValue(context: Context, path: string): Promise<Buffer> {
  const stream = addAbortSignal(context.signal, path === '-' ? context.takeStdin() : createReadStream(path));
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > MAX_VALUE_BYTES) {
        throw inputError(
          `${nameOf(path)} has more than 32 MiB`,
          'By default, a server accepts values of up to 1.5 MiB.',
        );
      }
      chunks.push(chunk);
    }
  } catch (error) {
    context.throwIfStopped();
    throw cannotRead(path, error);
  }
  return Buffer.concat(chunks);
}

/** `dsys kv del`: deletes one key, or the keys with a prefix. */
export const delCommand: CommandSpec<ConnectionOptions & { readonly prefix?: true; readonly all?: true }> = {
  name: 'del',
  summary: 'delete a key, or all keys with a prefix',
  description: 'Deletes the keys atomically, and prints their number. It is not an error if there are none.',
  operands: [['[key]', 'the key, or the prefix']],
  options: [
    new Option('--prefix', 'select all keys that start with [key]'),
    new Option('--all', 'delete every key').conflicts('prefix'),
    ...connectionOptions(),
  ],
  json: 'one JSON object: kind "dsys-kv-deleted"',
  examples: [['dsys kv del sessions/ --prefix', 'delete all sessions']],
  async run(context, { json, prefix, all, ...connection }, [key]) {
    // An empty prefix is more often an unset shell variable than a wish to delete everything.
    if (all ? key !== undefined : !key) {
      throw usageError('del needs either a key that is not empty, or --all', 'Only --all deletes every key.');
    }

    return withClient(context, connection, async (kv) => {
      const { deleted, revision } = await kv.delete(all || prefix ? { prefix: key ?? '' } : key!);
      if (json) {
        await writeDocument(context, 'deleted', { deleted, revision });
      } else {
        await context.write(`${plural(deleted, 'key')} deleted\n`);
      }
      return EXIT.ok;
    });
  },
};
