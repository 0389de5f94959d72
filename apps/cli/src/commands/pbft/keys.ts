import { generateKeyPairSync } from 'node:crypto';
import { mkdir, open, readFile, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { SigningKey } from '@dsys/pbft/keys';
import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.js';
import type { Context } from '../../shared/context.js';
import { EXIT, inputError, usageError } from '../../shared/exit.js';
import { cannotRead } from '../../shared/file.js';
import { showText } from '../../shared/key.js';

interface KeysOptions {
  readonly out?: string;
}

interface KeyFile {
  readonly name: string;
  readonly publicKey: string;
  readonly file: string;
  readonly isNew: boolean;
}

/** `dsys pbft keys`: makes signing keys, and shows the public half of those that are there. */
export const keysCommand: CommandSpec<KeysOptions> = {
  name: 'keys',
  summary: 'make the key with which a replica or a client signs, and print its public half',
  description:
    'Writes NAME.key, an Ed25519 key in PEM that only you may read, and prints the name and the public key. The public key belongs ' +
    'into the settings of all replicas; the file stays on its machine. A file that is there is never replaced: its public key is ' +
    'printed again.',
  operands: [['<names...>', 'the replicas or clients that need a key']],
  options: [new Option('--out <folder>', 'where the files go (default: the current folder)')],
  json: 'one JSON object a key: kind "dsys-pbft-key"',
  examples: [
    ['dsys pbft keys acme', 'make the key of one organisation, on its own machine'],
    ['dsys pbft keys n1 n2 n3 n4 --out keys', 'make all keys of a cluster for trials'],
  ],
  async run(context, { json = false, out = '.' }, names) {
    for (const name of names)
      if (!/^[\w-][\w.-]*$/.test(name))
        throw usageError(`${showText(name)} can't be the name of a key`, 'Use letters, digits, dots, - and _.');
    for (const name of new Set(names)) {
      const { file, publicKey, isNew } = await keyIn(context, join(out, `${name}.key`), name);
      if (json) await context.writeJson({ kind: 'dsys-pbft-key', version: 1, name, publicKey, file, new: isNew });
      else await context.write(`${name} ${publicKey}\n`);
      if (!isNew) context.note(`${file} was there, and is left as it was`);
    }
    return EXIT.ok;
  },
};

async function keyIn(context: Context, file: string, name: string): Promise<KeyFile> {
  context.throwIfStopped();
  const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  const isNew = await writeSecret(file, pem);
  try {
    const { publicKey } = SigningKey.from(isNew ? pem : await readFile(file, 'utf8'));
    if (!isNew && process.platform !== 'win32' && ((await stat(file)).mode & 0o077) !== 0)
      context.note(`others may read ${file}: chmod 600 it, and replace the key if they may have done so`);
    return { name, file, isNew, publicKey: publicKey.toString() };
  } catch (error) {
    if ((error as { code?: string }).code !== 'bad-key') throw cannotRead(file, error);
    throw inputError(`${file} is there, and is no Ed25519 key`, 'Move it away, or choose another name.');
  }
}

/** False where there is such a file. The key is on the disk before anybody is told its public half. */
async function writeSecret(file: string, pem: string): Promise<boolean> {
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
    const folder = await open(dirname(file), 'r');
    await folder.sync().finally(() => folder.close());
    return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    throw code === undefined ? error : inputError(`${file} can't be written: ${message}`);
  }
}
