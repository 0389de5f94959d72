import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { table } from '../../shared/table.ts';
import { dialects } from './dialect-names.ts';

/** `dsys ring dialects`: lists the rules that a ring can follow. */
export const dialectsCommand: CommandSpec<object> = {
  name: 'dialects',
  summary: 'list the dialects: compatibility modes for other clients and proxies',
  description:
    'Lists the names accepted by --dialect, --a and --b. Comma-separated options follow a colon: twemproxy:md5,{}',
  options: [],
  json: 'one JSON object: kind "dsys-ring-dialects"',
  examples: [['dsys ring dialects', 'list all dialects']],
  async run(context, { json }) {
    const list = dialects.map((named) => ({ ...named, dialect: named.make([]) }));
    if (json) {
      const shown = list.map(({ name, options, of, dialect }) => ({
        name,
        options: options === '' ? [] : options.split(','),
        of,
        storedAs: dialect.name,
        independent: dialect.independent,
      }));
      await context.writeJson({ kind: 'dsys-ring-dialects', version: 1, dialects: shown });
      return EXIT.ok;
    }

    const rows = list.map(({ name, options, of, points, dialect }) => {
      const { min, max, default: usual } = dialect.pointsPerNode;
      return [
        options === '' ? name : `${name}[:${options}]`,
        points ?? (min < max ? `${usual}, or as you like` : String(usual)),
        dialect.independent ? 'that node' : 'others too',
        of,
      ];
    });

    await context.write(
      table(
        context,
        [{ title: 'dialect' }, { title: 'points per node' }, { title: 'a change moves keys of' }, { title: 'whose' }],
        rows,
      ),
    );
    return EXIT.ok;
  },
};
