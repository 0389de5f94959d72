import { readDisk } from '@dsys/pbft';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { count, plural } from '../../shared/table.ts';
import { facts } from '../log/facts.ts';
import { readNodeDisk } from '../wal/node-disk.ts';

/** `dsys pbft inspect`: shows the data folder of a replica. */
export const inspectCommand: CommandSpec<object> = {
  name: 'inspect',
  summary: 'show a stopped replica’s data folder: its identity, view and progress',
  description:
    'Reads the folder as the replica would at startup, without modifying it. Exits with 1 if it is corrupted: the replica may have ' +
    'lost messages that it signed, so it never votes again.',
  operands: [['<folder>', 'the folder passed to openLog, or DIR/log of a service']],
  options: [],
  json: 'one JSON object: kind "dsys-pbft-disk"',
  examples: [['dsys pbft inspect data/acme', 'show the replica’s identity and progress']],
  async run(context, { json = false }, [folder]) {
    const { log, state } = await readNodeDisk('pbft', context, folder!, (disk) => ({
      log: disk.log,
      state: readDisk(disk.records),
    }));
    if (json) {
      const damage = log.damage?.reason ?? null;
      await context.writeJson({
        kind: 'dsys-pbft-disk',
        version: 2,
        folder: log.folder,
        boot: log.boot,
        ...state,
        damage,
      });
    } else if (state.identity === null && log.damage === null) {
      await context.write(`${folder}: the log was never initialized by a replica\n`);
    } else {
      const { id, cluster } = state.identity ?? { id: 'with a lost name', cluster: '?' };
      const head = `${folder}: replica ${showText(id)} of cluster ${showText(cluster)}, started ${plural(log.boot, 'time')}\n\n`;
      const { last, prepared, decided } = state.slots;
      const lines: [string, string][] = [
        ['view', count(state.view)],
        ['checkpoint', state.stable === 0 ? 'none' : `slot ${count(state.stable)}`],
        [
          'log',
          `up to slot ${count(last)}; behind the checkpoint ${count(prepared)} prepared, ${count(decided)} decided`,
        ],
      ];

      await context.write(head + facts(context, lines));
      if (log.damage !== null) await context.write(`\n${context.wrapped(`damaged: ${log.damage.reason}`)}`);
      if (state.hasLostState) await context.write('\n  it has lost records once, and never votes again\n');
    }
    return log.damage !== null || state.hasLostState ? EXIT.finding : EXIT.ok;
  },
};
