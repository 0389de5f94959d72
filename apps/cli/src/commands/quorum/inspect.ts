import { readDisk } from '@dsys/quorum';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { count, plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import { readNodeDisk } from '../wal/node-disk.ts';

/** `dsys quorum inspect`: shows the data folder of a node. */
export const inspectCommand: CommandSpec<object> = {
  name: 'inspect',
  summary: 'show a stopped node’s data folder: its identity, ring and key count',
  description:
    'Reads the folder as the node would at startup, without modifying it. Exits with 1 if it is corrupted: the node then starts afresh, and ' +
    'the other replicas restore its data.',
  operands: [['<folder>', 'the folder passed to openLog']],
  options: [],
  json: 'one JSON object: kind "dsys-quorum-disk"',
  examples: [['dsys quorum inspect data/n1', 'show the node’s identity and key count']],
  async run(context, { json = false }, [folder]) {
    const { log, state } = await readNodeDisk('quorum', context, folder!, (disk) => ({
      log: disk.log,
      state: readDisk(disk.records),
    }));
    const { identity, ring, keys, hints, hasForgotten } = state;
    const damage = log.damage?.reason ?? null;

    if (json) {
      await context.writeJson({
        kind: 'dsys-quorum-disk',
        version: 1,
        folder: log.folder,
        boot: log.boot,
        ...state,
        damage,
      });
    } else if (identity === null && damage === null) {
      await context.write(`${folder}: the log was never initialized by a node\n`);
    } else {
      const { id, cluster } = identity ?? { id: 'with a lost name', cluster: '?' };
      const names = (nodes: readonly string[]) => nodes.map((node) => showText(node)).join(', ');
      const lines: [string, string][] = [
        ['keys', `${count(keys)}, and ${count(hints)} for others`],
        ...(ring === null ? [] : [['ring', `${count(ring.version)}: ${names(ring.nodes)}`] as [string, string]]),
        ...(ring?.next ? [['to be', `${names(ring.next)}, at step ${ring.step}`] as [string, string]] : []),
        ...(ring?.standing === 'left' ? [['standing', 'has left the store'] as [string, string]] : []),
      ];

      await context.write(
        `${folder}: node ${showText(id)} of store ${showText(cluster)}, started ${plural(log.boot, 'time')}\n\n${facts(context, lines)}`,
      );
      if (damage !== null) await context.write(`\n${context.wrapped(`damaged: ${damage}`)}`);

      if (hasForgotten) {
        await context.write(
          '\n  it has lost stored writes, and counts toward quorums again once its peers have refilled it\n',
        );
      }
    }

    return damage !== null ? EXIT.finding : EXIT.ok;
  },
};
