import { expect, test } from 'vitest';
import { ROOT } from '../../../../scripts/check/program.ts';
import { listFiles } from '../../../../scripts/check/workspace.ts';
import { findSystems } from '../src/systems.ts';

const SCENARIO_FILE = /\.systems?\.ts$|(\/sim|^examples\/.*)\/system\.ts$/;

test('every file of scenarios is in the list from which .ci/run takes its shares of seeds', () => {
  const files = listFiles(ROOT).filter((file) => SCENARIO_FILE.test(file) && !/\/(fixture|vectors)\//.test(file));
  expect(new Set(findSystems(ROOT).map(({ file }) => file))).toEqual(new Set(files));
});
