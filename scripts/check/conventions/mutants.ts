/**
 * Checks that every package's lists of mutants match its sources. Running the mutants takes minutes, so that is left to
 * the long tests.
 */
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { staleEquivalents } from '../../../tests/kits/mutation-kit/src/generated/command.ts';
import type { Mutant } from '../../../tests/kits/mutation-kit/src/mutation-tests.ts';
import type { Finding } from '../check.ts';
import type { Repository } from '../workspace.ts';

type Problem = Omit<Finding, 'at'>;

/** Checks that each generated mutant that is listed as equivalent still exists. */
export function equivalentMutantsExist({ root, files, text }: Repository): Finding[] {
  const lists = files.filter((file) => /^packages\/[^/]+\/test\/generated-mutants[^/]*\.json$/.test(file));
  return lists.flatMap((list) =>
    staleEquivalents(join(root, list, '../..'), JSON.parse(text(list))).map((id) => ({
      at: list,
      what: `the equivalent mutant "${id}" does not exist`,
      todo: 'update or delete the entry; `npm run mutants -- --generate PACKAGE[/SUITE] --list` prints the IDs',
    })),
  );
}

/** Checks that each hand-written mutant has a unique ID, applies to its source file, and names tests that exist. */
export async function mutantsApply(repository: Repository): Promise<Finding[]> {
  const findings: Finding[] = [];
  const files = new Set(repository.files);
  for (const list of repository.files.filter((file) =>
    /^(?:packages|tests)\/[^/]+\/test\/mutants[^/.]*\.ts$/.test(file),
  )) {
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
      for (const problem of [...patchProblems(mutant, read), ...testProblems(mutant, read)]) {
        findings.push({ at, ...problem });
      }
    }
  }
  return findings;
}

function* patchProblems({ file, find, replace }: Mutant, read: (file: string) => string | null): Generator<Problem> {
  const times = (read(file) ?? '').split(find).length - 1;
  if (times !== 1) {
    yield { what: `its text occurs ${times} times in ${file}`, todo: 'update `file` and `find` to match exactly once' };
  }
  if (replace === find) yield { what: 'it changes nothing', todo: 'make `replace` differ from `find`' };
}

function* testProblems({ killedBy, regression }: Mutant, read: (file: string) => string | null): Generator<Problem> {
  for (const file of killedBy) {
    if (read(file) === null) yield { what: `its test file ${file} does not exist`, todo: 'update `killedBy`' };
  }
  if (regression === undefined) return;
  if (!killedBy.some((file) => read(file)?.replaceAll("\\'", "'").includes(regression))) {
    yield {
      what: `no test in ${killedBy.join(', ')} has the title "${regression}"`,
      todo: 'update `regression`, or write the test',
    };
  }
}
