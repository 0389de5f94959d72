import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { table } from '../../shared/table.ts';
import { hasEpoch, idsOf, isChanging, latestOf, StoreOperators } from './store.ts';

/** `dsys quorum ring`: lists the nodes that share the keys. */
export const ringCommand: CommandSpec<OperatorOptions> = {
  name: 'ring',
  summary: 'list the nodes in the ring, with their zones, weights and addresses',
  description:
    'Prints the latest ring known to the listed nodes, its epoch, and the prefixes that were added after bootstrap. ' +
    'During a membership change, it shows which nodes are joining and leaving.',
  options: connectionOptionsFor('quorum'),
  json: 'one JSON object: kind "dsys-quorum-ring"',
  examples: [['dsys quorum ring --url http://localhost:9101', 'list the nodes']],
  async run(context, { json = false, ...options }) {
    const { status } = await latestOf(new StoreOperators(context, options));
    const { cluster, ring, addedPrefixes } = status;
    const target = ring.targetMembers;
    if (json) {
      const { version, members, next, step, conflicts, epoch, lost } = ring;
      await context.writeJson({
        kind: 'dsys-quorum-ring',
        version: 1,
        cluster,
        ring: version,
        epoch,
        members,
        targetMembers: target,
        lost,
        addedPrefixes,
        next,
        step,
        conflicts,
      });
      return EXIT.ok;
    }

    const joining = target.filter(({ id }) => !ring.nodes.includes(id));
    const rows = [...ring.members, ...joining].map(({ id, zone = '–', weight = 1, address = '–', url = '–' }) => {
      const ifKept = ring.nodes.includes(id) ? 'stays' : 'joins';
      const place = ring.lost.includes(id) ? 'lost' : idsOf(target).includes(id) ? ifKept : 'leaves';
      return [showText(id), showText(zone), `${weight}`, showAddress(address, 100), showAddress(url, 100), place];
    });
    const columns = [
      { title: 'node' },
      { title: 'zone' },
      { title: 'weight', align: 'right' },
      { title: 'address' },
      { title: 'for clients' },
      ...(isChanging(status) ? [{ title: 'change' }] : []),
    ] as const;

    const epoch = hasEpoch(status) ? `, epoch ${ring.epoch}` : '';
    await context.write(`store ${showText(cluster)}, ring ${ring.version}${epoch}\n\n`);
    await context.write(
      table(
        context,
        columns,
        rows.map((row) => row.slice(0, columns.length)),
      ),
    );

    const prefixes = Object.entries(addedPrefixes).map(([prefix, { rule, n }]) => [
      showText(prefix, 256),
      rule,
      `${n}`,
    ]);

    if (prefixes.length > 0) {
      await context.write(
        `\n${table(context, [{ title: 'added prefix' }, { title: 'rule' }, { title: 'n', align: 'right' }], prefixes)}`,
      );
    }
    return EXIT.ok;
  },
};
