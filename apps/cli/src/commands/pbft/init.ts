import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DIRECTORY_FILES, newCheckpointSlots } from '@dsys/pbft/service';
import { parseAddress } from '@dsys/transport/port';
import { Option } from 'commander';
import { type CommandSpec, grouped, integerOption, listOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { writeWhole } from '../../shared/file.ts';
import { showText } from '../../shared/key.ts';
import { readText } from '../../shared/text-file.ts';
import { selfSignedCertificate, subjectOf } from './certificate.ts';
import { checkKeyName, keyIn, writeSecret } from './keys.ts';

interface InitOptions {
  readonly dir?: string;
  readonly address?: string;
  readonly client?: boolean;
  readonly days?: number;
  readonly local?: number;
  readonly port?: number;
  readonly clients?: readonly string[];
}

/** `dsys pbft init`: creates the directories of a service's members and clients. */
export const initCommand: CommandSpec<InitOptions> = {
  name: 'init',
  summary: 'create the key and certificate of a member or client, or a whole local cluster',
  description:
    'Creates a directory for replicate or connect from @dsys/pbft/service, and prints its entry for cluster.json. Run it on the ' +
    'machine that will use the directory, and never copy a member’s directory. If the directory has a key, the key is kept and the ' +
    `certificate is renewed. In the cluster.json of a new cluster of four, set "checkpointSlots": ${newCheckpointSlots(4)} for faster failovers and backups.`,
  operands: [['[name]', 'the member’s ID, or the client’s name']],
  options: [
    new Option('--dir <folder>', 'the directory (default: the name, or the current folder with --local)'),
    new Option('--address <host:port>', 'create a member, which the others reach at this address'),
    new Option('--client', 'create a client'),
    integerOption('--days <n>', 'lifetime of the certificate (default: no expiry)', 1, 36_500),
    ...grouped('For development:', [
      integerOption('--local <members>', 'create cluster.json, the members n1, n2, … on loopback, and clients', 4, 64),
      integerOption('--port <n>', 'the first member’s port (default: 7001)', 1, 65_472),
      listOption('--clients <names>', 'comma-separated clients (default: client)'),
    ]),
  ],
  json: 'one JSON object: kind "dsys-pbft-init"',
  examples: [
    ['dsys pbft init --local 4', 'create a cluster on this machine'],
    ['dsys pbft init acme --dir data --address acme.example:7000', 'create one organization’s member'],
    ['dsys pbft init clerk --client', 'create a client'],
  ],
  async run(context, { json = false, ...options }, [name]) {
    const { address, client, local, port, clients } = options;
    const modes = [address, client, local].filter((each) => each !== undefined);
    if (modes.length !== 1 || (name === undefined) === (local === undefined)) {
      throw usageError('pass NAME --address HOST:PORT for a member, NAME --client for a client, or --local 4');
    }
    if (local === undefined && (port !== undefined || clients !== undefined)) {
      throw usageError('--port and --clients require --local');
    }

    const { text, ...created } = await (name === undefined
      ? initLocal(context, options)
      : initOne(context, name, options));
    if (json) {
      await context.writeJson({ kind: 'dsys-pbft-init', version: 1, ...created });
    } else {
      await context.write(`${text}\n`);
    }

    return EXIT.ok;
  },
};

async function initOne(context: Context, name: string, { dir = name, address, days }: InitOptions) {
  checkKeyName(name);
  if (address !== undefined) parseAddress('--address', address, { lowestPort: 1 });
  const keyFile = join(dir, DIRECTORY_FILES.key);
  if (!existsSync(keyFile) && existsSync(join(dir, DIRECTORY_FILES.log))) {
    throw inputError(`${dir} has a log, but not its key`, 'Choose a new directory for the new key.');
  }

  const owner = subjectOf(join(dir, DIRECTORY_FILES.certificate));
  if (owner !== undefined && owner !== name) {
    throw inputError(`${dir} belongs to ${showText(owner)}`, 'Pass that name to renew it, or choose a new directory.');
  }

  const { publicKey, isNew } = await keyIn(context, keyFile, name);
  // An existing key may have voted, so it never gets the marker.
  if (isNew && address !== undefined) {
    await writeSecret(join(dir, DIRECTORY_FILES.unused), 'The first start deletes this file. Never put it back.\n');
  }

  const certificate = await selfSignedCertificate(name, readText(keyFile), days);
  await writeWhole(join(dir, DIRECTORY_FILES.certificate), certificate);
  if (!isNew) context.note(`${keyFile} was kept, and its certificate was renewed`);
  const entry = address === undefined ? { name, publicKey } : { id: name, address, publicKey };
  return { dir, entry, text: JSON.stringify(entry) };
}

async function initLocal(context: Context, { dir = '.', local, port = 7001, clients = ['client'], days }: InitOptions) {
  const ids = Array.from({ length: local! }, (_, i) => `n${i + 1}`);
  const names = [...ids, ...clients];
  for (const name of clients) checkKeyName(name);
  if (new Set(names).size < names.length) throw usageError('the clients need distinct names, other than n1, n2, …');

  const file = join(dir, 'cluster.json');
  const existing = [file, ...names.map((name) => join(dir, name))].find((path) => existsSync(path));
  if (existing !== undefined) throw inputError(`${existing} already exists`, 'Choose another folder with --dir.');

  const entries = [];
  for (const [i, name] of names.entries()) {
    const own = {
      dir: join(dir, name),
      ...(days && { days }),
      ...(i < ids.length && { address: `127.0.0.1:${port + i}` }),
    };
    entries.push((await initOne(context, name, own)).entry);
  }

  const cluster = {
    name: 'local',
    checkpointSlots: newCheckpointSlots(ids.length),
    replicas: entries.slice(0, ids.length),
    clients: entries.slice(ids.length),
  };

  await writeWhole(file, `${JSON.stringify(cluster, null, 2)}\n`);
  return { dir, cluster, text: `created ${file}, and next to it the directories ${names.join(', ')}` };
}
