/**
 * Requires braces around the body of an `if`, an `else` or a loop, unless the body is on its condition's line. Biome's
 * `useBlockStatements` is not used, because it also rejects one-line guards such as `if (done) return;`.
 */
import ts from 'typescript';
import type { Finding } from '../check.ts';
import { placeOf, type Repository } from '../workspace.ts';

const SOURCE = /^(?:(?:packages|apps|tests\/kits)\/[^/]+\/src|scripts)\/.+\.[cm]?[jt]s$/;

export function bodiesHaveBraces(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  for (const file of repository.files.filter((each) => SOURCE.test(each))) {
    const source = repository.source(file);
    const visit = (node: ts.Node): void => {
      for (const body of bodiesOf(node)) {
        // The full text includes the whitespace between the condition and the body.
        if (ts.isBlock(body) || !body.getFullText().includes('\n')) continue;
        findings.push({
          at: placeOf(source, body.getStart()),
          what: "this body is not on its condition's line, and has no braces",
          todo: 'put braces around it',
        });
      }
      ts.forEachChild(node, visit);
    };
    visit(source);
  }
  return findings;
}

/** Returns the statements that an `if` or a loop controls. An `else if` continues a chain, so it is not a body. */
function bodiesOf(node: ts.Node): ts.Statement[] {
  if (ts.isIterationStatement(node, false)) return [node.statement];
  if (!ts.isIfStatement(node)) return [];

  const { thenStatement, elseStatement } = node;
  if (elseStatement === undefined || ts.isIfStatement(elseStatement)) return [thenStatement];
  return [thenStatement, elseStatement];
}
