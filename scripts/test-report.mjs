/**
 * Summarizes the results that Vitest writes to each workspace's `.results` folder, including those that turbo restored
 * from its cache. The `prefix` of their names is `test` for `npm test`, and `long` for the slow tiers.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';

/** The reason that `testWith` adds to the title of a skipped test, such as `(no etcd here: apt install etcd-server)`. */
const MISSING_PROGRAM = /\((no [^()]+ here(?:: [^()]+)?)\)/;

/** Deletes the results of earlier runs. */
export function clearResults(folders, prefix) {
  for (const file of folders.flatMap((folder) => resultFiles(folder, prefix))) rmSync(file, { force: true });
}

/** Returns each test file with its workspace, its duration and its tests. */
export function readResults(root, folders, prefix) {
  return folders.flatMap((folder) =>
    resultFiles(folder, prefix)
      .flatMap((path) => JSON.parse(readFileSync(path, 'utf8')).testResults)
      .map((suite) => {
        const file = relative(root, suite.name);
        const seconds = (suite.endTime - suite.startTime) / 1000;
        return { workspace: relative(root, folder), file, seconds, tests: testsOf(suite, file, prefix) };
      }),
  );
}

/** Returns the titles of the tests with this outcome: `passed`, `failed` or `skipped`. */
export function titles(results, outcome) {
  return results.flatMap(({ tests }) => tests.filter((test) => test.outcome === outcome).map(({ title }) => title));
}

export function totals(results) {
  return ['passed', 'failed', 'skipped'].map((outcome) => `${titles(results, outcome).length} ${outcome}`).join(', ');
}

/** Returns one line per workspace, and one per reason for which tests were skipped. */
export function summary(results) {
  const workspaces = [...Map.groupBy(results, ({ workspace }) => workspace)].map(([name, files]) => {
    const skipped = titles(files, 'skipped').length;
    const passed = String(titles(files, 'passed').length).padStart(5);
    return `  ✓ ${name.padEnd(26)}${passed} passed${skipped > 0 ? ` (${skipped} skipped)` : ''}`;
  });

  const reasonOf = (title) => MISSING_PROGRAM.exec(title)?.[1] ?? 'other reasons, which `-- --verbose` lists';
  const reasons = [...Map.groupBy(titles(results, 'skipped'), reasonOf)].map(
    ([reason, tests]) => `• ${tests.length} skipped: ${reason}`,
  );
  return [...workspaces, ...reasons];
}

/** Returns the failed and skipped tests, and the ten slowest files. Their times exclude queueing, and overlap. */
export function details(results) {
  const slowest = results
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, 10)
    .map(({ file, seconds }) => `  ${seconds.toFixed(1).padStart(6)} s  ${file}`);
  if (slowest.length > 0) slowest.unshift('• The slowest files:');
  return [...listed(results, 'failed'), ...listed(results, 'skipped'), ...slowest];
}

function listed(results, outcome) {
  const all = titles(results, outcome);
  const lines = all.slice(0, 20).map((title) => `• ${outcome}: ${title}`);
  return all.length > 20 ? [...lines, `• … and ${all.length - 20} more ${outcome}`] : lines;
}

function testsOf(suite, file, prefix) {
  // A file that failed to load has no tests, so count it as one failure.
  if (suite.status === 'failed' && suite.assertionResults.length === 0) {
    return [{ outcome: 'failed', title: `${file} (could not be loaded)` }];
  }

  // Vitest reports the extended tests in a file of short tests as skipped.
  const selected = suite.assertionResults.filter(({ tags }) => !(prefix === 'test' && tags?.includes('extended')));
  return selected.map((test) => ({
    outcome: test.status === 'passed' || test.status === 'failed' ? test.status : 'skipped',
    title: `${file}: ${test.fullName}${causeOf(test)}`,
  }));
}

/** The first line of a failed test's error. A CI service may keep only the end of the log. */
function causeOf({ failureMessages }) {
  const line = failureMessages?.[0]?.split('\n')[0];
  return line ? ` (${line.slice(0, 300)})` : '';
}

function resultFiles(folder, prefix) {
  const results = join(folder, '.results');
  if (!existsSync(results)) return [];
  const files = readdirSync(results).filter((file) => file.startsWith(prefix) && file.endsWith('.json'));
  return files.map((file) => join(results, file));
}
