/**
 * Completes a run of `npm test` on a machine that has the programs which the first machine lacked, so that each short
 * test runs once. It fails if a test, or a whole file, has passed on neither machine.
 *
 *     node scripts/skipped-tests.mjs save FILE     after `npm test`: writes its results to FILE
 *     node scripts/skipped-tests.mjs run FILE      in a built checkout on the other machine: runs the rest
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { IGNORED_FOLDERS } from '../vitest.tiers.ts';
import { program, ROOT } from './check/program.ts';
import { listFiles, readMembers } from './check/workspace.ts';
import { clearResults, details, readResults, titles, totals } from './test-report.mjs';

const SHORT_TEST = /\.(test|built)\.ts$/;

/** Returns the files to run again: those that the first run lacks, or in which it skipped a test. */
export function incompleteFiles(files, first) {
  const complete = first.filter((result) => titles([result], 'skipped').length === 0);
  return files.filter((file) => !complete.some((result) => result.file === file));
}

/**
 * Returns a pattern for all tests except those that have passed in these results. It excludes instead of selecting,
 * because the title of a skipped test may include the reason.
 */
export function patternForRest(results) {
  const namesOf = (outcome) =>
    results.flatMap((result) => titles([result], outcome).map((title) => title.slice(`${result.file}: `.length)));
  const skipped = namesOf('skipped');
  const passed = namesOf('passed').filter((name) => !skipped.some((other) => other.startsWith(name)));

  // Vitest puts " > " between the titles of suites when it matches them, and a space when it reports them.
  const alternatives = passed.map((name) =>
    name
      .split(' ')
      .map((word) => RegExp.escape(word))
      .join('(?: >)? '),
  );
  return `^(?!(?:${alternatives.join('|')})$)`;
}

/** Returns the results of both runs, with each test once. A test counts as skipped if neither run has run it. */
export function combine(files, first, second) {
  const incomplete = incompleteFiles(files, first);
  const passedBefore = new Set(titles(first, 'passed'));

  const completed = incomplete.map((file) => {
    const result = second.find((each) => each.file === file);
    if (result === undefined) return { file, seconds: 0, tests: [{ outcome: 'skipped', title: file }] };

    const hasPassed = ({ outcome, title }) => outcome === 'skipped' && passedBefore.has(title);
    return { ...result, tests: result.tests.map((test) => (hasPassed(test) ? { ...test, outcome: 'passed' } : test)) };
  });
  return [...first.filter(({ file }) => !incomplete.includes(file)), ...completed];
}

/** Runs the incomplete files of each workspace and tier. Returns false if Vitest fails, as for an unhandled error. */
async function runIncomplete(members, files, first) {
  const groups = Map.groupBy(incompleteFiles(files, first), (file) => {
    const { folder } = members.find((member) => file.startsWith(`${member.folder}/`));
    return `${folder} ${SHORT_TEST.exec(file)[1]}`;
  });

  let isOk = true;
  for (const [name, group] of groups) {
    const [folder] = name.split(' ');
    console.log(`• ${folder}: ${group.length} files`);

    const pattern = patternForRest(first.filter(({ file }) => group.includes(file)));
    const args = ['run', '--testNamePattern', pattern, ...group.map((file) => relative(folder, file))];
    const { status, output } = await program('vitest', args, { cwd: join(ROOT, folder), env: { DSYS_DEMAND: '1' } });
    if (status !== 0) {
      console.log(output);
      isOk = false;
    }
  }
  return isOk;
}

async function main(command, path) {
  const members = readMembers(ROOT);
  const folders = members.map((member) => member.path);
  if (command === 'save') {
    writeFileSync(path, JSON.stringify(readResults(ROOT, folders, 'test')));
    return true;
  }

  const first = JSON.parse(readFileSync(path, 'utf8'));
  const isIgnored = (file) => file.split('/').some((folder) => IGNORED_FOLDERS.includes(folder));
  const files = listFiles(ROOT).filter((file) => SHORT_TEST.test(file) && !isIgnored(file));
  clearResults(folders, 'test');
  const isOk = await runIncomplete(members, files, first);

  const results = combine(files, first, readResults(ROOT, folders, 'test'));
  for (const line of details(results)) console.log(line);
  console.log(totals(results));
  return isOk && titles(results, 'failed').length + titles(results, 'skipped').length === 0;
}

if (import.meta.main) {
  const [command, path] = process.argv.slice(2);
  if (!['save', 'run'].includes(command) || path === undefined) {
    console.error('Usage: node scripts/skipped-tests.mjs save|run FILE');
    process.exit(2);
  }
  process.exitCode = (await main(command, path)) ? 0 : 1;
}
