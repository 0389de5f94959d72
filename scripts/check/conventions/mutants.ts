/**
 * Checks that each mutant's `find` text occurs exactly once in its source file. Running the mutants takes minutes, so
 * that is left to the long tests.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Mutant } from '../../../tests/mutation-kit/src/mutation-tests.js';
import type { Finding } from '../check.js';
import type { Repository } from '../workspace.js';

export async function mutantsApply(repository: Repository): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const list of repository.files.filter((file) => /^packages\/[^/]+\/test\/mutants[^/.]*\.ts$/.test(file))) {
    const lists: unknown[] = Object.values(await import(pathToFileURL(join(repository.root, list)).href));
    for (const { id, file, find, replace } of lists.flat() as Mutant[]) {
      const times = repository.text(join(list, '../..', file)).split(find).length - 1;
      const at = `${list} (${id})`;
      if (times !== 1)
        findings.push({ at, what: `its text is ${times} times in ${file}`, todo: 'find the fault its place again' });
      if (replace === find) findings.push({ at, what: 'it changes nothing', todo: 'put the fault in' });
    }
  }
  return findings;
}
