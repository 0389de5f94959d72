import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { checkOutput, writeWhole } from '../../shared/file.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { table } from '../../shared/table.ts';
import { clusterOption, fetchHistory, readCluster } from './configuration.ts';

interface HistoryOptions extends OperatorOptions {
  readonly cluster: string;
  readonly out?: string;
}

/** `dsys pbft history`: verifies the chain of configurations and shows the current one. */
export const historyCommand: CommandSpec<HistoryOptions> = {
  name: 'history',
  summary: 'verify the chain of configurations, and show the current members',
  description:
    'Fetches the history from the listed replicas and verifies its signatures against the initial configuration. A replica cannot ' +
    'forge a change, but it can omit the latest ones, so the longest valid history is used.',
  options: [
    clusterOption(),
    new Option('--out <file>', 'also write the history as JSON, for PbftNode.join and PbftClient.open'),
    ...connectionOptionsFor('pbft'),
  ],
  json: 'one JSON object: kind "dsys-pbft-history"',
  examples: [
    ['dsys pbft history --cluster cluster.json --url http://localhost:9101 --out history.json', 'save the history'],
  ],
  async run(context, { json = false, cluster, out, ...options }) {
    await checkOutput(out, [cluster]);
    const { history, current } = await fetchHistory(context, await readCluster(context, cluster), options);
    if (out !== undefined) await writeWhole(out, `${JSON.stringify(history, null, 2)}\n`);

    const { name, epoch, replicas } = current;
    if (json) {
      const clients = Object.fromEntries(current.clients);
      await context.writeJson({
        kind: 'dsys-pbft-history',
        version: 1,
        cluster: name,
        epoch,
        replicas,
        clients,
        history,
      });
      return EXIT.ok;
    }

    const rows = [
      ...replicas.map(({ id, publicKey }) => ['replica', showText(id), publicKey]),
      ...Array.from(current.clients, ([client, publicKey]) => ['client', showText(client), publicKey ?? 'removed']),
    ];
    await context.write(`cluster ${showText(name)}, epoch ${epoch}\n\n`);
    await context.write(table(context, [{ title: 'role' }, { title: 'name' }, { title: 'public key' }], rows));
    return EXIT.ok;
  },
};
