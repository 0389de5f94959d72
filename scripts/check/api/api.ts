/** Checks that each library's committed `api.md` matches its built declarations. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Check, Finding } from '../check.ts';
import { type Member, readMembers } from '../workspace.ts';
import { apiReports, missingDeclarations } from './report.ts';

export const api: Check = {
  name: 'api',
  holds: 'The API of each package is the one written down in its api.md.',
  needsBuild: true,
  async run(root) {
    const findings: Finding[] = [];
    const built: Member[] = [];
    for (const member of readMembers(root).filter(({ kind }) => kind === 'library')) {
      const missing = missingDeclarations(member);
      const todo = 'make "types" in package.json match the path of its source below src';
      for (const specifier of missing) {
        findings.push({ at: `${member.folder}/package.json`, what: `${specifier} has no declarations in dist`, todo });
      }
      if (missing.length === 0) built.push(member);
    }

    for (const [folder, report] of apiReports(built)) {
      const at = `${folder}/api.md`;
      const file = join(root, at);
      if (!existsSync(file)) {
        findings.push({ at, what: 'is not there', todo: '`npm run fix` writes it; commit it' });
        continue;
      }

      const difference = differences(readFileSync(file, 'utf8'), report);
      if (difference === '') continue;

      const todo =
        'if the change is intended, run `npm run fix`, commit api.md, and add a changeset with `npx changeset`';
      findings.push({ at, what: `is not what the package exports:\n${difference}`, todo });
    }

    return findings;
  },
};

const SHOWN = 12;

/**
 * Returns a short diff that lists the removed lines, then the added lines. Returns an empty string if the texts are
 * equal.
 */
export function differences(before: string, after: string): string {
  const had = new Set(before.split('\n'));
  const has = new Set(after.split('\n'));
  const lines = [
    ...before
      .split('\n')
      .filter((line) => !has.has(line))
      .map((line) => `      - ${line}`),
    ...after
      .split('\n')
      .filter((line) => !had.has(line))
      .map((line) => `      + ${line}`),
  ];
  if (lines.length === 0) return before === after ? '' : '      the same lines in another order';

  const more = lines.length > SHOWN ? `\n      … ${lines.length - SHOWN} more lines` : '';
  return lines.slice(0, SHOWN).join('\n') + more;
}
