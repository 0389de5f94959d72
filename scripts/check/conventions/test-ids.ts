/**
 * Checks that a reader can look up the IDs in test titles. A title names a known bug as in `R8: …`, `R8, R9: …` or
 * `… (R8)`. The ID is that of a mutant in the test's own workspace, unless a package precedes it, as in `raft R8: …`.
 */
import ts from 'typescript';
import type { Finding } from '../check.ts';
import { placeOf, type Repository } from '../workspace.ts';
import { rootName } from './tests.ts';

const TEST_FILE = /^(.+?)\/test\/(?!(?:.*\/)?(?:fixture|vectors)\/).*\.ts$/;
const MUTANT_LIST = /\/test\/(?:.*\/)?mutants(?:-\w+|\/[\w-]+)?\.ts$/;
const STARTER = /^(?:test|it|describe)(?:With)?$/;

const ID = String.raw`[A-Z]+\d+[a-z]?`;
const REFERENCE = `(?:[a-z]+ )?${ID}`;
const REFERENCES = `${REFERENCE}(?:, ${REFERENCE})*`;
const IN_TITLE = new RegExp(String.raw`(?<=^|; )${REFERENCES}(?=:)|(?<=\(|, )${REFERENCES}(?=\))`, 'g');
const DEFINITION = new RegExp(String.raw`(?<=\bid: ')${ID}(?=')`, 'g');

/** Returns one finding per ID that no mutant has, or that several have. */
export function testIdsAreDefined(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  for (const file of repository.files) {
    const own = TEST_FILE.exec(file)?.[1];
    if (own === undefined) continue;

    const source = repository.source(file);
    for (const title of titlesIn(source)) {
      const references = title.getText(source).slice(1, -1).match(IN_TITLE) ?? [];
      for (const reference of references.flatMap((list) => list.split(', '))) {
        const [id, name] = reference.split(' ').reverse();
        const problem = problemOf(repository, name === undefined ? own : `packages/${name}`, id!);
        if (problem !== null) findings.push({ at: placeOf(source, title.getStart(source)), ...problem });
      }
    }
  }
  return findings;
}

function problemOf({ files, text }: Repository, workspace: string, id: string): Omit<Finding, 'at'> | null {
  const defined = files
    .filter((file) => file.startsWith(`${workspace}/test/`) && MUTANT_LIST.test(file))
    .flatMap((file) => text(file).match(DEFINITION) ?? []);
  if (defined.indexOf(id) !== defined.lastIndexOf(id)) {
    return { what: `several mutants of ${workspace} have the ID ${id}`, todo: 'give each its own ID' };
  }

  // `R44` also stands for its variants, `R44a` and `R44b`.
  if (defined.some((each) => each === id || each.replace(/[a-z]$/, '') === id)) return null;
  return {
    what: `no mutant of ${workspace} has the ID ${id}`,
    todo: 'remove the ID from the title, add the mutant, or name the package that has it, as in `raft R8`',
  };
}

/** Returns the string arguments of calls such as `test(…)`, `test.each(…)(…)` and `describeWith(…)`. */
function titlesIn(source: ts.SourceFile): ts.Node[] {
  const titles: ts.Node[] = [];

  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && STARTER.test(rootName(node))) {
      titles.push(...node.arguments.filter((each) => ts.isStringLiteralLike(each) || ts.isTemplateExpression(each)));
    }
    ts.forEachChild(node, visit);
  };

  visit(source);
  return titles;
}
