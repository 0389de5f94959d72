/** Project conventions that no standard tool checks. Each rule is a function in this folder. */
import type { Check, Finding } from '../check.ts';
import { type Repository, readRepository } from '../workspace.ts';
import { bodiesHaveBraces } from './braces.ts';
import { decisionsAreLinked } from './decisions.ts';
import { noClockTimerOrRandom } from './determinism.ts';
import { foldersImportOneWay } from './folder-cycles.ts';
import { dependenciesInImports } from './imports.ts';
import { oneInstallCommand } from './install-instructions.ts';
import { linksResolve } from './links.ts';
import { noMachinePaths } from './machine-paths.ts';
import {
  changesetsAreValid,
  dependenciesHaveReasons,
  dependenciesInManifests,
  manifestsAreComplete,
  packedTestsDependOnAll,
} from './manifests.ts';
import { equivalentMutantsExist, mutantsApply } from './mutants.ts';
import { sourcesHaveShape } from './shape.ts';
import { testIdsAreDefined } from './test-ids.ts';
import { testsAllRun } from './tests.ts';

const RULES: readonly ((repository: Repository) => Finding[] | Promise<Finding[]>)[] = [
  dependenciesInManifests,
  dependenciesInImports,
  foldersImportOneWay,
  dependenciesHaveReasons,
  manifestsAreComplete,
  packedTestsDependOnAll,
  changesetsAreValid,
  oneInstallCommand,
  noClockTimerOrRandom,
  sourcesHaveShape,
  bodiesHaveBraces,
  testsAllRun,
  mutantsApply,
  testIdsAreDefined,
  equivalentMutantsExist,
  noMachinePaths,
  linksResolve,
  decisionsAreLinked,
];

export const conventions: Check = {
  name: 'conventions',
  holds:
    'Imports follow the dependency table, cores do no I/O, every test runs, every mutant applies, IDs in test titles are defined, manifests are complete, links resolve, and each decision record is linked.',
  needsBuild: false,
  async run(root) {
    const repository = readRepository(root);
    return (await Promise.all(RULES.map((rule) => rule(repository)))).flat();
  },
};
