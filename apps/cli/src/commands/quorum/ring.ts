import type { QuorumMember } from '@dsys/quorum';
import type { CommandSpec } from '../../shared/command.js';
import { EXIT } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { type OperatorOptions, optionsToAsk } from '../../shared/operators.js';
import { table } from '../../shared/table.js';
import { latestOf, operatorsOf } from './store.js';

/** `dsys quorum ring`: lists the nodes that share the keys. */
export const ringCommand: CommandSpec<OperatorOptions> = {
  name: 'ring',
  summary: 'list the nodes in the ring, with their zones, weights and addresses',
  description:
    'Prints the latest ring known to the listed nodes. During a membership change, it shows which nodes are joining and leaving.',
  options: optionsToAsk('quorum'),
  json: 'one JSON object: kind "dsys-quorum-ring"',
  examples: [['dsys quorum ring --url http://localhost:9101', 'list the nodes']],
  async run(context, { json = false, ...options }) {
    const { status } = await latestOf(operatorsOf(context, options));
    const { cluster, ring } = status;
    if (json) {
      const { version, members, next, step, conflicts } = ring;
      await context.writeJson({
        kind: 'dsys-quorum-ring',
        version: 1,
        cluster,
        ring: version,
        members,
        next,
        step,
        conflicts,
      });
      return EXIT.ok;
    }
    const comes = (ring.next ?? []).filter((id) => !ring.nodes.includes(id)).map((id): QuorumMember => ({ id }));
    const rows = [...ring.members, ...comes].map(({ id, zone = '–', weight = 1, address = '–', url = '–' }) => {
      const isGoing = ring.next !== null && !ring.next.includes(id);
      const place = isGoing ? 'leaves' : ring.nodes.includes(id) ? 'stays' : 'joins';
      return [showText(id), showText(zone), `${weight}`, showText(address, 100), showText(url, 100), place];
    });
    const columns = [
      { title: 'node' },
      { title: 'zone' },
      { title: 'weight', align: 'right' },
      { title: 'address' },
      { title: 'for clients' },
      ...(ring.next === null ? [] : [{ title: 'change' }]),
    ] as const;
    await context.write(`store ${showText(cluster)}, ring ${ring.version}\n\n`);
    await context.write(
      table(
        context,
        columns,
        rows.map((row) => row.slice(0, columns.length)),
      ),
    );
    return EXIT.ok;
  },
};
