import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { count, plural } from '../../shared/table.ts';
import { faultJson, findingsOf } from './findings.ts';
import { type LogScan, scanLog } from './scan.ts';

interface VerifyOptions {
  readonly strict?: true;
}

/** `dsys wal verify`: checks a log. */
export const verifyCommand: CommandSpec<VerifyOptions> = {
  name: 'verify',
  summary: 'verify the checksums of all records and snapshots',
  description:
    'Reads each folder without modifying it and verifies every checksum. Exits with 1 if it finds corruption. A ' +
    'torn tail is not an error: a crash leaves one, and its records were never acknowledged. Stop the node first if you can.',
  operands: [['<folders...>', 'the folders passed to openLog']],
  options: [new Option('--strict', 'also exit with 1 for a torn tail')],
  json: 'one JSON object per folder: kind "dsys-wal-verdict"',
  examples: [
    ['dsys wal verify data/log', 'verify one log'],
    ['dsys wal verify backup/n1 backup/n2 --strict', 'backups of logs that were closed'],
  ],
  async run(context, { strict = false, json = false }, folders) {
    let isFound = false;
    for (const folder of folders) {
      const scan = await scanLog(context, folder, { verifySnapshots: true });
      const findings = findingsOf(scan);
      const isSound = !findings.some(({ isFault }) => isFault || strict);
      isFound ||= !isSound;

      if (json) {
        await context.writeJson(verdictJson(scan, isSound));
      } else {
        const verdict = findings.some(({ isFault }) => isFault) ? 'DAMAGED' : scan.end.torn ? 'torn tail' : 'sound';
        await context.write(`${showText(folder, 200)}: ${context.bold(verdict)}, ${summary(scan)}\n`);
        for (const { text } of findings) await context.write(context.wrapped(text));
      }
    }
    return isFound ? EXIT.finding : EXIT.ok;
  },
};

const recordsOf = ({ segments }: LogScan): number => segments.reduce((sum, { records }) => sum + records, 0);

function summary(scan: LogScan): string {
  const { end, snapshots } = scan;
  const records = recordsOf(scan);
  const where = records === 0 ? '' : ` at ${count(end.start)}..${count(end.nextPosition - 1)}`;
  return `${plural(records, 'record')}${where}, ${plural(snapshots.length, 'snapshot')}`;
}

function verdictJson(scan: LogScan, sound: boolean): object {
  const { log, faults, end, snapshots } = scan;
  return {
    kind: 'dsys-wal-verdict',
    version: 1,
    folder: log.folder,
    sound,
    records: recordsOf(scan),
    firstPosition: end.start,
    nextPosition: end.nextPosition,
    torn: end.torn,
    damage: faults.map(faultJson),
    unreadable: end.unreadable?.name ?? null,
    snapshots: snapshots.map(({ snapshot, fault }) => ({ name: snapshot.name, fault })),
  };
}
