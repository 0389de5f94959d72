/**
 * Checks that library code uses no clock, timer or randomness outside the places listed in `dependencies.ts`. It works
 * on the syntax tree, so a property `clock.setTimeout`, the type `Date` or a parameter named `performance` is allowed.
 */
import ts from 'typescript';
import type { Finding } from '../check.ts';
import { mayDoIo } from '../dependencies.ts';
import { placeOf, type Repository } from '../workspace.ts';

const INJECT_HINT = 'take it as an argument or an option; drivers own the clock, the timers and the randomness';

/** These files replace the clocks and `Math.random` with replicated ones while a command runs, so they have to name them. */
const REPLACES_GLOBALS = [
  'packages/core/src/replicated/running-command.ts',
  'packages/core/src/replicated/temporal-now.ts',
];

/**
 * Outside drivers, only these may load Node.js modules: for hashes and signatures, which are pure functions, or to
 * replace them in the simulator's sandbox.
 */
const LOADS_MODULES = [
  'packages/core/src/snapshots/digest.ts',
  'packages/hashring/src/compat/npm-digest.ts',
  'packages/pbft/src/authentication/sha256.ts',
  'packages/pbft/src/keys/native.ts',
  'packages/sim/src/services/',
];

/** The exports of `@dsys/codec` that give access to Node.js, each with the reason it is forbidden. */
const NODE_ACCESS: Readonly<Record<string, string>> = {
  builtinModule: 'loads a Node.js module',
  nodeProcess: 'reads the process',
};

/** Forbidden globals, each with the reason it is forbidden. */
const GLOBALS: Readonly<Record<string, string>> = {
  Date: 'reads the clock',
  Temporal: 'reads the clock',
  performance: 'reads the clock',
  setTimeout: 'sets a timer',
  setInterval: 'sets a timer',
  setImmediate: 'sets a timer',
  requestAnimationFrame: 'sets a timer',
  requestIdleCallback: 'sets a timer',
  crypto: 'draws random numbers',
  getRandomValues: 'draws random numbers',
  process: 'reads the process',
  fetch: 'uses the network',
  WeakRef: 'lets the garbage collector decide',
  FinalizationRegistry: 'lets the garbage collector decide',
};

export function noClockTimerOrRandom(repository: Repository): Finding[] {
  const findings: Finding[] = [];
  for (const member of repository.members) {
    if (member.kind !== 'library') continue;
    const prefix = `${member.folder}/src/`;
    for (const file of repository.files) {
      if (!file.startsWith(prefix) || !/\.[cm]?ts$/.test(file)) continue;
      if (mayDoIo(file.slice(prefix.length)) && !file.startsWith(`${prefix}service/replicated/`)) continue;
      if (REPLACES_GLOBALS.includes(file)) continue;
      const source = repository.source(file);
      for (const { name, why, position } of nondeterministicNames(source)) {
        if (name === 'builtinModule' && LOADS_MODULES.some((path) => file.startsWith(path))) continue;
        findings.push({ at: placeOf(source, position), what: `${name} ${why}`, todo: INJECT_HINT });
      }
    }
  }
  return findings;
}

interface Use {
  readonly name: string;
  readonly why: string;
  readonly position: number;
}

/**
 * Finds uses of forbidden globals as values, and imports that give access to Node.js. A global's name that is declared
 * anywhere in the file is assumed to refer to that declaration.
 */
export function nondeterministicNames(source: ts.SourceFile): Use[] {
  const own = declaredNames(source);
  const found: Use[] = [];

  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node)) return;

    if (ts.isImportSpecifier(node)) {
      const { text: name } = node.propertyName ?? node.name;
      if (Object.hasOwn(NODE_ACCESS, name)) {
        found.push({ name, why: NODE_ACCESS[name]!, position: node.getStart(source) });
      }
    }

    const member = memberAccess(node);
    if (member !== undefined && !own.has(member.object)) {
      const { object, property } = member;
      if (object === 'Math' && property === 'random') {
        found.push({ name: 'Math.random', why: 'draws random numbers', position: node.getStart(source) });
        return;
      }
      if (object === 'globalThis' && GLOBALS[property] !== undefined) {
        found.push({ name: property, why: GLOBALS[property], position: node.getStart(source) });
        return;
      }
    }

    if (ts.isIdentifier(node) && GLOBALS[node.text] !== undefined && !own.has(node.text) && isValue(node)) {
      found.push({ name: node.text, why: GLOBALS[node.text]!, position: node.getStart(source) });
    }
    ts.forEachChild(node, visit);
  };

  visit(source);
  return found;
}

/** Matches `a.b` and `a['b']`. */
function memberAccess(node: ts.Node): { object: string; property: string } | undefined {
  if (ts.isPropertyAccessExpression(node) && ts.isIdentifier(node.expression)) {
    return { object: node.expression.text, property: node.name.text };
  }
  if (ts.isElementAccessExpression(node) && ts.isIdentifier(node.expression)) {
    const key = node.argumentExpression;
    if (ts.isStringLiteralLike(key)) return { object: node.expression.text, property: key.text };
  }
  return undefined;
}

/**
 * Returns whether the identifier uses the global as a value. `x instanceof Date`, `Date.prototype` and
 * `new Date(Number(x))` do not count, because they do not read the clock.
 */
function isValue(node: ts.Identifier): boolean {
  const parent = node.parent;
  if (node.text === 'Date' && ts.isNewExpression(parent) && isOneNumber(parent.arguments ?? [])) return false;
  if (ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.InstanceOfKeyword) return false;
  if (ts.isPropertyAccessExpression(parent) && (parent.name === node || parent.name.text === 'prototype')) return false;
  if (ts.isQualifiedName(parent) || ts.isTypeReferenceNode(parent)) return false;
  const isLabel = ts.isPropertyAssignment(parent) || ts.isPropertySignature(parent) || ts.isPropertyDeclaration(parent);
  if (isLabel && parent.name === node) return false;
  const isMember = ts.isMethodDeclaration(parent) || ts.isMethodSignature(parent) || ts.isEnumMember(parent);
  const isAccessor = ts.isGetAccessorDeclaration(parent) || ts.isSetAccessorDeclaration(parent);
  return !((isMember || isAccessor) && parent.name === node);
}

/** Other arguments of `new Date` can depend on the time zone. */
function isOneNumber([first, ...others]: readonly ts.Expression[]): boolean {
  if (first === undefined || others.length > 0 || !ts.isCallExpression(first)) return false;
  return ts.isIdentifier(first.expression) && first.expression.text === 'Number';
}

function declaredNames(source: ts.SourceFile): Set<string> {
  const names = new Set<string>();

  const visit = (node: ts.Node): void => {
    const declares =
      ts.isVariableDeclaration(node) ||
      ts.isParameter(node) ||
      ts.isBindingElement(node) ||
      ts.isFunctionDeclaration(node) ||
      ts.isClassDeclaration(node) ||
      ts.isImportSpecifier(node) ||
      ts.isImportClause(node) ||
      ts.isNamespaceImport(node);

    if (declares && node.name && ts.isIdentifier(node.name)) names.add(node.name.text);
    ts.forEachChild(node, visit);
  };

  visit(source);
  return names;
}
