import type { ConfigurationChange, Transition } from '@dsys/pbft';
import { approveChange, BadKey, SigningKey, verifyHistory } from '@dsys/pbft/keys';
import { Option } from 'commander';
import { type CommandSpec, grouped, listOption } from '../../shared/command.ts';
import { EXIT, usageError } from '../../shared/exit.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { clusterOption, fetchHistory, readAs, readCluster } from './configuration.ts';

interface ChangeOptions {
  readonly replace?: string;
  readonly publicKey?: string;
  readonly newId?: string;
  readonly addClient?: readonly string[];
  readonly removeClient?: readonly string[];
}

interface ApproveOptions extends ChangeOptions, OperatorOptions {
  readonly cluster: string;
  readonly signingKey: string;
  readonly history?: string;
}

/** `dsys pbft approve`: signs one member's approval of a configuration change. */
export const approveCommand: CommandSpec<ApproveOptions> = {
  name: 'approve',
  summary: 'sign your replica’s approval of a configuration change',
  description:
    'Prints the approval as JSON. It is not secret: send it to whoever runs dsys pbft reconfigure. A quorum of members must approve ' +
    'the same change, with clients in the same order. An approval cannot be withdrawn, but it expires with the next change.',
  options: [
    clusterOption(),
    new Option('--signing-key <file>', 'your replica’s current private key').makeOptionMandatory(),
    new Option(
      '--history <file>',
      'a file from dsys pbft history --out, to sign offline (default: fetch it from --url)',
    ),
    ...grouped('The change:', [
      new Option('--replace <id>', 'the replica that gets a new key; requires --public-key'),
      new Option('--public-key <hex>', 'its new public key'),
      new Option('--new-id <id>', 'its new ID (default: unchanged)'),
      listOption('--add-client <clients>', 'comma-separated clients to authorize, each PUBLIC_KEY or NAME=PUBLIC_KEY'),
      listOption('--remove-client <names>', 'comma-separated clients to revoke'),
    ]),
    ...connectionOptionsFor('pbft'),
  ],
  json: 'one JSON object: kind "dsys-pbft-approval"; also printed without this option',
  examples: [
    [
      'dsys pbft approve --cluster cluster.json --signing-key acme.key --remove-client alice --url http://localhost:9101',
      'approve revoking a client',
    ],
  ],
  async run(context, options) {
    const change = changeOf(options);
    const cluster = await readCluster(context, options.cluster);
    const key = await readAs(context, options.signingKey, (text) => SigningKey.from(text));
    const current =
      options.history === undefined
        ? (await fetchHistory(context, cluster, options)).current
        : await readAs(context, options.history, (text) => verifyHistory(cluster, JSON.parse(text) as Transition[]));

    try {
      await context.writeJson({ kind: 'dsys-pbft-approval', version: 1, ...approveChange(current, change, key) });
    } catch (error) {
      throw error instanceof RangeError || error instanceof BadKey ? usageError(error.message) : error;
    }
    return EXIT.ok;
  },
};

function changeOf({
  replace,
  publicKey,
  newId,
  addClient = [],
  removeClient = [],
}: ChangeOptions): ConfigurationChange {
  if ((replace === undefined) !== (publicKey === undefined) || (replace === undefined && newId !== undefined)) {
    throw usageError('--replace and --public-key must be used together, and --new-id requires them');
  }
  if (replace === undefined && addClient.length + removeClient.length === 0) {
    throw usageError('no change was given', 'Add --replace, --add-client or --remove-client.');
  }

  return {
    replaceReplica: replace === undefined ? null : { id: replace, newId: newId ?? replace, publicKey: publicKey! },
    addClients: addClient.map((client) => {
      const at = client.lastIndexOf('=');
      return at === -1 ? { publicKey: client } : { name: client.slice(0, at), publicKey: client.slice(at + 1) };
    }),
    removeClients: removeClient,
  };
}
