/** Project conventions that no standard tool checks. Each rule is a function in this folder. */
import type { Check, Finding } from '../check.js';
import { type Repository, readRepository } from '../workspace.js';
import { bodiesHaveBraces } from './braces.js';
import { noClockTimerOrRandom } from './determinism.js';
import { docCommentsAreWhole } from './doc-comments.js';
import { dependenciesInImports } from './imports.js';
import { oneInstallCommand } from './install-instructions.js';
import { linksResolve } from './links.js';
import { noMachinePaths } from './machine-paths.js';
import {
  changesetsAreValid,
  dependenciesHaveReasons,
  dependenciesInManifests,
  manifestsAreComplete,
  packedTestsDependOnAll,
} from './manifests.js';
import { equivalentMutantsExist, mutantsApply } from './mutants.js';
import { sentencesWithoutSubject } from './sentences.js';
import { sourcesHaveShape } from './shape.js';
import { standardTerminology } from './terminology.js';
import { testIdsAreDefined } from './test-ids.js';
import { testsAllRun } from './tests.js';

const RULES: readonly ((repository: Repository) => Finding[] | Promise<Finding[]>)[] = [
  dependenciesInManifests,
  dependenciesInImports,
  dependenciesHaveReasons,
  manifestsAreComplete,
  packedTestsDependOnAll,
  changesetsAreValid,
  oneInstallCommand,
  noClockTimerOrRandom,
  sourcesHaveShape,
  bodiesHaveBraces,
  docCommentsAreWhole,
  testsAllRun,
  mutantsApply,
  testIdsAreDefined,
  equivalentMutantsExist,
  noMachinePaths,
  linksResolve,
  standardTerminology,
];

export const conventions: Check = {
  name: 'conventions',
  holds:
    'Imports follow the dependency table, cores do no I/O, every test runs, every mutant applies, IDs in test titles are defined, manifests are complete, links resolve, and text uses standard terms.',
  needsBuild: false,
  async run(root, note) {
    const repository = readRepository(root);
    const hints = sentencesWithoutSubject(repository);
    if (hints.length > 0) note(`hint: ${hints.length} sentences in comments begin with Who, Whoever, What or Of:`);
    for (const { at, begins } of hints.slice(0, 10)) note(`  ${at}  ${begins}`);
    return (await Promise.all(RULES.map((rule) => rule(repository)))).flat();
  },
};
