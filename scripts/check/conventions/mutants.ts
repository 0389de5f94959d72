/**
 * Checks the hand-written mutants of every package: each has a unique ID, applies to its source file, and names tests
 * that exist. Running the mutants takes minutes, so that is left to the long tests.
 */
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Mutant } from '../../../tests/kits/mutation-kit/src/mutation-tests.js';
import type { Finding } from '../check.js';
import type { Repository } from '../workspace.js';

type Problem = Omit<Finding, 'at'>;

export async function mutantsApply(repository: Repository): Promise<Finding[]> {
  const findings: Finding[] = [];
  const files = new Set(repository.files);
  for (const list of repository.files.filter((file) => /^packages\/[^/]+\/test\/mutants[^/.]*\.ts$/.test(file))) {
    const read = (file: string): string | null => {
      const path = posix.join(list, '../..', file);
      return files.has(path) ? repository.text(path) : null;
    };
    const exported: unknown[] = Object.values(await import(pathToFileURL(join(repository.root, list)).href));
    const ids = new Set<string>();
    for (const mutant of new Set(exported.flat() as Mutant[])) {
      const at = `${list} (${mutant.id})`;
      if (ids.has(mutant.id)) findings.push({ at, what: 'another mutant has the same ID', todo: 'choose a new ID' });
      ids.add(mutant.id);
      for (const problem of [...patchProblems(mutant, read), ...testProblems(mutant, read)])
        findings.push({ at, ...problem });
    }
  }
  return findings;
}

function* patchProblems({ file, find, replace }: Mutant, read: (file: string) => string | null): Generator<Problem> {
  const times = (read(file) ?? '').split(find).length - 1;
  if (times !== 1)
    yield { what: `its text occurs ${times} times in ${file}`, todo: 'update `file` and `find` to match exactly once' };
  if (replace === find) yield { what: 'it changes nothing', todo: 'make `replace` differ from `find`' };
}

function* testProblems({ killedBy, regression }: Mutant, read: (file: string) => string | null): Generator<Problem> {
  for (const file of killedBy)
    if (read(file) === null) yield { what: `its test file ${file} does not exist`, todo: 'update `killedBy`' };
  if (regression === undefined) return;
  if (!killedBy.some((file) => read(file)?.replaceAll("\\'", "'").includes(regression)))
    yield {
      what: `no test in ${killedBy.join(', ')} has the title "${regression}"`,
      todo: 'update `regression`, or write the test',
    };
}
