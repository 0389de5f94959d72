/** Decides which expressions are critical: comparisons of a quorum, term, ballot, view, digest or boot, or of a name that the settings add. */
import ts from 'typescript';

const CRITICAL_NAME = /(?:term|ballots?|promised|view|digest|boot|quorum|majority|enough)(?:At|Of|Size)?$/i;
/** PBFT's fault bound, and the read and write quorums of a Dynamo-style store. */
const QUORUM_PARAMETER = /^(?:f|r|w|needed)$/;
/** Every condition in a function with such a name is part of a quorum check. */
export const QUORUM_FUNCTION = /(?:quorum|majority|enough)(?:Index)?$/i;
const COMPARING_FUNCTION = /same|equal|compare/i;

const COMPARISONS = new Set(['<', '<=', '>', '>=', '===', '!==']);

export const isComparison = (node: ts.Node): node is ts.BinaryExpression =>
  ts.isBinaryExpression(node) && COMPARISONS.has(node.operatorToken.getText());

export function unwrap(node: ts.Expression): ts.Expression {
  return ts.isParenthesizedExpression(node) || ts.isNonNullExpression(node) ? unwrap(node.expression) : node;
}

/** Returns the names of the values in an expression: `s.log.termAt(i) + x` has `termAt` and `x`. */
function namesIn(expression: ts.Expression): string[] {
  const node = unwrap(expression);
  if (ts.isIdentifier(node)) return [node.text];
  if (ts.isPropertyAccessExpression(node)) return [node.name.text.replace('#', '')];
  if (ts.isPrefixUnaryExpression(node)) return namesIn(node.operand);
  if (ts.isBinaryExpression(node)) return [...namesIn(node.left), ...namesIn(node.right)];
  if (!ts.isCallExpression(node)) return [];
  const callee = namesIn(node.expression);
  return callee.some((name) => COMPARING_FUNCTION.test(name))
    ? [...callee, ...node.arguments.flatMap(namesIn)]
    : callee;
}

const hasCriticalName = (node: ts.Expression, further: readonly RegExp[]): boolean =>
  namesIn(node).some((name) => [CRITICAL_NAME, QUORUM_PARAMETER, ...further].some((pattern) => pattern.test(name)));

/** Returns whether a condition is a critical comparison, or a call that makes one, such as `isSameBallot(a, b)`. */
export function isCritical(condition: ts.Expression, furtherNames: readonly RegExp[]): boolean {
  const node = unwrap(condition);
  if (ts.isPrefixUnaryExpression(node)) return isCritical(node.operand, furtherNames);
  if (!isComparison(node)) return ts.isCallExpression(node) && hasCriticalName(node, furtherNames);
  const testsPresence = [node.left, node.right].some((side) => /^(?:null|undefined)$/.test(side.getText()));
  return !testsPresence && hasCriticalName(node, furtherNames);
}

/** Returns whether a node computes a quorum size, such as `2 * f + 1` or `Math.floor(n / 2) + 1`. */
export function isQuorumFormula(node: ts.Node): node is ts.BinaryExpression {
  if (!ts.isBinaryExpression(node) || !/^[-+*]$/.test(node.operatorToken.getText())) return false;
  const isQuorumName = (name: string): boolean => /quorum|majority/i.test(name) || QUORUM_PARAMETER.test(name);
  return namesIn(node).some(isQuorumName) || /(?:\/ 2\)|>> 1\)) \+ 1$/.test(node.getText());
}
