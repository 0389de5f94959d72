/** Recognizes the statements whose call or `await` a mutant can drop. */
import ts from 'typescript';
import { unwrap } from './critical.ts';

/** Calls that only assert, log or measure: `assertSorted()`, `this.log()` and `metrics?.record()`, but not `log.append()`. */
const DIAGNOSTIC_FUNCTION = /(?:^|[.#])(?:assert|log|warn)(?:[A-Z]\w*)?$/;
const DIAGNOSTIC_OBJECT = /(?:console|logger|metrics|telemetry)[?!]?\./i;

function isDiagnostic({ expression }: ts.CallExpression): boolean {
  const callee = expression.getText();
  return DIAGNOSTIC_FUNCTION.test(callee) || DIAGNOSTIC_OBJECT.test(callee);
}

/** Returns the call that makes up a statement, as in `f();`, `void f();` and `await f();`. */
export function droppableCallOf(node: ts.Node): ts.CallExpression | null {
  if (!ts.isExpressionStatement(node)) return null;
  const outer = node.expression;
  const call = unwrap(ts.isAwaitExpression(outer) || ts.isVoidExpression(outer) ? outer.expression : outer);
  if (!ts.isCallExpression(call) || call.expression.kind === ts.SyntaxKind.SuperKeyword) return null;
  return isDiagnostic(call) ? null : call;
}

/** Returns whether a `catch` or `finally` of the same function runs after a node. */
function isInTryBlock(node: ts.Node): boolean {
  const { parent } = node;
  if (parent === undefined || ts.isFunctionLike(parent)) return false;
  return (ts.isTryStatement(parent) && parent.tryBlock === node) || isInTryBlock(parent);
}

/**
 * Returns the `await` of `await x;`, or of `return await x;` in a `try` block. The compiler reports a missing `await`
 * whose value is used, and any other `return await` behaves like a plain `return`.
 */
export function droppableAwaitOf(node: ts.Node): ts.AwaitExpression | null {
  if (!ts.isExpressionStatement(node) && !(ts.isReturnStatement(node) && isInTryBlock(node))) return null;
  return node.expression !== undefined && ts.isAwaitExpression(node.expression) ? node.expression : null;
}
