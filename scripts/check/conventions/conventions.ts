/** Project conventions that no standard tool checks. Each rule is a function in this folder. */
import type { Check, Finding } from '../check.js';
import { type Repository, readRepository } from '../workspace.js';
import { bodiesHaveBraces } from './braces.js';
import { decisionsAreLinked } from './decisions.js';
import { noClockTimerOrRandom } from './determinism.js';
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
import { sourcesHaveShape } from './shape.js';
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
