/**
 * Generates the mutants of a package and compiles all of them into its sources at once (mutant schemata). Each mutated
 * expression or statement calls into `switch.ts`, which activates one mutant at a time.
 */
import { createHash } from 'node:crypto';
import ts from 'typescript';
import { isComparison, isCritical, isQuorumFormula, QUORUM_FUNCTION, unwrap } from './critical.ts';
import { droppableAwaitOf, droppableCallOf } from './statements.ts';

/** The mutation operators, by the names that `--operators` accepts. */
export const OPERATORS = ['condition', 'comparison', 'formula', 'exit', 'await', 'call'] as const;
export type Operator = (typeof OPERATORS)[number];

export interface GeneratedMutant {
  /** Function name, source text and change. It has no file or line, so it survives unrelated edits. */
  readonly id: string;
  /** Hash of the ID and the enclosing function. Cached results are valid for as long as it is unchanged. */
  readonly key: string;
  /** The number that activates the mutant at run time. */
  readonly index: number;
  readonly file: string;
  readonly line: number;
  readonly functionName: string;
  readonly operator: Operator;
  readonly isCritical: boolean;
}

export const hashOf = (text: string): string => createHash('sha256').update(text).digest('base64url').slice(0, 12);

/** For each ordering operator, the operator with the other boundary, and the function of the switch that applies it. */
const BOUNDARIES: Record<string, readonly [string, string]> = {
  '<': ['<=', 'less'],
  '<=': ['<', 'atMost'],
  '>': ['>=', 'greater'],
  '>=': ['>', 'atLeast'],
};

const textOf = (node: ts.Node): string =>
  node
    .getText()
    .replace(/\/\/.*/g, '')
    .replace(/\s+/g, ' ');

/** A call can contain whole functions, which would make an ID unreadable. */
function shortTextOf(node: ts.Node): string {
  const text = textOf(node);
  return text.length > 80 ? `${text.slice(0, 80)}…` : text;
}

const operatorOf = (node: ts.Node): string => (ts.isBinaryExpression(node) ? node.operatorToken.getText() : '');
const isLogical = (node: ts.Node): boolean => operatorOf(node) === '&&' || operatorOf(node) === '||';
const isExit = (node: ts.Node): boolean => ts.isReturnStatement(node) || ts.isContinueStatement(node);

function parentOf(node: ts.Node): ts.Node {
  return ts.isParenthesizedExpression(node.parent) ? parentOf(node.parent) : node.parent;
}

/** Assertions and error text are not protocol logic. */
const isSkipped = (node: ts.Node): boolean =>
  ts.isThrowStatement(node) ||
  ts.isTemplateExpression(node) ||
  ts.isTypeNode(node) ||
  (ts.isCallExpression(node) && node.expression.getText() === 'assert');

/** Returns the name of the outermost function around a node, with its class if it is a method. */
function enclosingFunction(node: ts.Node): { readonly name: string; readonly node: ts.Node } | null {
  let outermost: ts.SignatureDeclaration | null = null;
  for (let at = node.parent; at !== undefined; at = at.parent) if (ts.isFunctionLike(at)) outermost = at;
  if (outermost === null) return null;
  const name = ts.getNameOfDeclaration(outermost as ts.Declaration)?.getText() ?? 'constructor';
  const owner = ts.isClassLike(outermost.parent) ? `${outermost.parent.name?.text}.` : '';
  return { name: owner + name, node: outermost };
}

/** Returns the `if` that a `return` or `continue` is the early exit of. */
function guardOf(node: ts.Node): ts.IfStatement | null {
  if (!isExit(node)) return null;
  const branch = ts.isBlock(node.parent) ? node.parent : node;
  return ts.isIfStatement(branch.parent) && branch.parent.thenStatement === branch ? branch.parent : null;
}

/** Returns whether a node is a value rather than a condition, as on the right of `next && planOf(next)`. */
function isGuardedValue(node: ts.Node, parent: ts.Node): boolean {
  const { left, right } = parent as ts.BinaryExpression;
  if (node !== right) return false;
  const isName = ts.isIdentifier(left) || ts.isPropertyAccessExpression(left);
  return ts.isObjectLiteralExpression(node) || (isName && node.getText().includes(`(${left.getText()}`));
}

/** Returns the constant that removes a condition's effect, or null if the node is not a condition to drop. */
function neutralValueOf(node: ts.Node): boolean | null {
  if (!ts.isExpression(node) || ts.isParenthesizedExpression(node)) return null;
  const parent = parentOf(node);
  if (isLogical(parent)) return isLogical(node) || isGuardedValue(node, parent) ? null : operatorOf(parent) === '&&';
  if (isLogical(node)) return null;
  // Removing the exit of `if (condition) return` already drops its condition.
  if (ts.isIfStatement(parent)) return isExit(lastStatement(parent.thenStatement)) ? null : true;
  if (ts.isConditionalExpression(parent) && unwrap(parent.condition) === node) return true;
  return isComparison(node) && !ts.isIterationStatement(parent, false) ? true : null;
}

const lastStatement = (node: ts.Statement): ts.Node => (ts.isBlock(node) ? (node.statements.at(-1) ?? node) : node);

const unlessActive = (index: number, statement: string): string =>
  `{ if (!__mutants.isActive(${index})) ${statement} }`;

/** Collects the mutants of several files, which share one numbering and one namespace of IDs. */
export class Instrumenter {
  readonly mutants: GeneratedMutant[] = [];
  readonly #occurrences = new Map<string, number>();
  readonly #isCritical: (condition: ts.Expression) => boolean;

  /** @param criticalNames - Patterns of further names whose comparisons are critical. */
  constructor(criticalNames: readonly RegExp[]) {
    this.#isCritical = (condition) => isCritical(condition, criticalNames);
  }

  /** Returns the source with all its mutants, which expects the switch in a variable named `__mutants`. */
  instrument(file: string, source: string): string {
    return this.#render(ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true));
  }

  #render(node: ts.Node): string {
    if (isSkipped(node)) return node.getText();

    const code = this.#renderOperator(node);
    if (enclosingFunction(node) === null) return code;

    const call = droppableCallOf(node);
    if (call !== null) return unlessActive(this.#add(node, 'call', `${shortTextOf(call)} → no call`), code);

    const guard = guardOf(node);
    if (guard !== null) {
      const change = `if (${textOf(guard.expression)}) → no ${ts.isReturnStatement(node) ? 'return' : 'continue'}`;
      return unlessActive(this.#add(node, 'exit', change, this.#isCritical(guard.expression)), code);
    }

    const neutral = neutralValueOf(node);
    if (neutral === null) return code;

    const index = this.#add(node, 'condition', `${textOf(node)} → ${neutral}`, this.#isCritical(node as ts.Expression));
    return `__mutants.force(${index}, ${neutral}, ${code})`;
  }

  #renderOperator(node: ts.Node): string {
    if (enclosingFunction(node) === null) return this.#renderChildren(node);
    if (isComparison(node)) return this.#renderComparison(node);
    if (isQuorumFormula(node) && !isQuorumFormula(parentOf(node))) return this.#renderFormula(node);
    const awaited = droppableAwaitOf(node);
    return awaited === null ? this.#renderChildren(node) : this.#renderAwait(node, awaited);
  }

  #renderAwait(statement: ts.Node, node: ts.AwaitExpression): string {
    const promise = this.#render(node.expression);
    const index = this.#add(node, 'await', `${shortTextOf(node)} → no await`);
    const keyword = ts.isReturnStatement(statement) ? 'return' : '';
    return `{ const __promise = ${promise}; ${keyword} __mutants.isActive(${index}) ? __promise : await __promise; }`;
  }

  #renderComparison(node: ts.BinaryExpression): string {
    const operator = operatorOf(node);
    const [changed, apply] = BOUNDARIES[operator] ?? [operator === '===' ? '!==' : '===', null];
    const index = this.#add(node, 'comparison', `${textOf(node)} → ${changed}`, this.#isCritical(node));
    if (apply === null) return `__mutants.negate(${index}, ${this.#renderChildren(node)})`;
    return `__mutants.${apply}(${index}, ${this.#render(node.left)}, ${this.#render(node.right)})`;
  }

  #renderFormula(node: ts.BinaryExpression): string {
    const text = textOf(node);
    const changes: [string, string][] = [
      ['one more', `${text} + 1`],
      ['one less', `${text} - 1`],
    ];

    // Half, rounded up, is a majority only of an odd number.
    const half = /^Math\.floor\((.*)\) \+ 1$/.exec(text)?.[1];
    if (half !== undefined) changes.push(['half, rounded up', `Math.ceil(${half})`]);
    return changes.reduce(
      (code, [name, value]) =>
        `__mutants.replace(${this.#add(node, 'formula', `${text} → ${name}`, true)}, ${code}, ${value})`,
      text,
    );
  }

  #renderChildren(node: ts.Node): string {
    const { text } = node.getSourceFile();
    let code = '';
    let position = node.getStart();
    node.forEachChild((child) => {
      code += text.slice(position, child.getStart()) + this.#render(child);
      position = child.end;
    });
    return code + text.slice(position, node.end);
  }

  #add(node: ts.Node, operator: Operator, change: string, critical = false): number {
    const source = node.getSourceFile();
    const enclosing = enclosingFunction(node)!;
    const name = `${enclosing.name}: ${change}`;
    const occurrence = (this.#occurrences.get(name) ?? 0) + 1;
    this.#occurrences.set(name, occurrence);

    const id = occurrence === 1 ? name : `${name} #${occurrence}`;
    const index = this.mutants.length;
    const isQuorumCheck = operator !== 'await' && operator !== 'call' && QUORUM_FUNCTION.test(enclosing.name);
    this.mutants.push({
      id,
      key: hashOf(id + textOf(enclosing.node)),
      index,
      file: source.fileName,
      line: source.getLineAndCharacterOfPosition(node.getStart()).line + 1,
      functionName: enclosing.name,
      operator,
      isCritical: critical || isQuorumCheck,
    });
    return index;
  }
}
