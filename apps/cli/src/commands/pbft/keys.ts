import { generateKeyPairSync } from 'node:crypto';
import { mkdir, open, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { SigningKey } from '@dsys/pbft/keys';
import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { cannotRead, syncFolder } from '../../shared/file.ts';
import { showText } from '../../shared/key.ts';
import { readText } from '../../shared/text-file.ts';

interface KeysOptions {
  readonly out?: string;
}

interface KeyFile {
  readonly name: string;
  readonly publicKey: string;
  readonly file: string;
  readonly isNew: boolean;
}

/** `dsys pbft keys`: generates signing keys, and prints the public keys of new and existing key files. */
export const keysCommand: CommandSpec<KeysOptions> = {
  name: 'keys',
  summary: 'generate a signing key for a replica or client, and print its public key',
  description:
    'Writes NAME.key, an Ed25519 private key in PEM format that only you can read, and prints the name and the public key. Add the public key ' +
    'to every replica’s configuration, and keep the file on its machine. An existing file is never overwritten: its public key is ' +
    'printed again.',
  operands: [['<names...>', 'the replicas or clients that need a key']],
  options: [new Option('--out <folder>', 'output folder (default: the current folder)')],
  json: 'one JSON object per key: kind "dsys-pbft-key"',
  examples: [
    ['dsys pbft keys acme', 'generate one organisation’s key on its own machine'],
    ['dsys pbft keys n1 n2 n3 n4 --out keys', 'generate all keys for a test cluster'],
  ],
  async run(context, { json = false, out = '.' }, names) {
    for (const name of names) checkKeyName(name);
    for (const name of new Set(names)) {
      const { file, publicKey, isNew } = await keyIn(context, join(out, `${name}.key`), name);
      if (json) {
        await context.writeJson({ kind: 'dsys-pbft-key', version: 1, name, publicKey, file, new: isNew });
      } else {
        await context.write(`${name} ${publicKey}\n`);
      }
      if (!isNew) context.note(`${file} already exists and was not changed`);
    }
    return EXIT.ok;
  },
};

export function checkKeyName(name: string): void {
  if (!/^[\w-][\w.-]*$/.test(name)) {
    throw usageError(`${showText(name)} can't be the name of a key`, 'Use letters, digits, dots, - and _.');
  }
}

/** Generates a key file unless it exists, and returns its public key. */
export async function keyIn(context: Context, file: string, name: string): Promise<KeyFile> {
  context.throwIfStopped();
  const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  const isNew = await writeSecret(file, pem);
  try {
    const { publicKey } = SigningKey.from(isNew ? pem : readText(file));
    if (!isNew && process.platform !== 'win32' && ((await stat(file)).mode & 0o077) !== 0) {
      context.note(`other users can read ${file}: chmod 600 it, and replace the key if it may have been exposed`);
    }
    return { name, file, isNew, publicKey: publicKey.toString() };
  } catch (error) {
    if ((error as { code?: string }).code !== 'bad-key') throw cannotRead(file, error);
    throw inputError(`${file} already exists and is not an Ed25519 key`, 'Move it away, or choose another name.');
  }
}

/** Returns false if the file already exists. The key is durable before its public key is printed. */
export async function writeSecret(file: string, pem: string): Promise<boolean> {
  try {
    await mkdir(dirname(file), { recursive: true });
    const handle = await open(file, 'wx', 0o600);
    try {
      await handle.writeFile(pem);
      await handle.sync();
    } catch (error) {
      await rm(file, { force: true });
      throw error;
    } finally {
      await handle.close();
    }

    await syncFolder(dirname(file));
    return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    throw code === undefined ? error : inputError(`${file} can't be written: ${message}`);
  }
}
