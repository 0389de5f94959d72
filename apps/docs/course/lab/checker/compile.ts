/** Turns the reader's module into a function that evaluates it, with a guard in every loop. Lines keep their numbers. */
import { type AnyNode, type Program as Module, parse } from 'acorn';
import type { Failure } from '../../../runner/messages.ts';

/** The stack frames of the reader's code have this file name, which `lineOf` looks for. */
const FILE = 'your-code.ts';

/** The variable that each loop calls with its line, once per iteration. */
export const LOOP_GUARD = '$loopGuard';

/** Evaluates the module with these variables in scope, and returns its exports. */
export type Program = (scope: Record<string, unknown>) => Record<string, unknown>;

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** @param scopeNames - The variables that the program will get. The module may declare its own with the same names. */
export function compile(source: string, scopeNames: readonly string[]): Program | Failure {
  const text = source.replace(/^\uFEFF/, '').replace(/^#!/, '//');
  try {
    const module = parse(text, { ecmaVersion: 2024, sourceType: 'module', locations: true });
    const edits = [...nodesOf(module)].flatMap((node) => editsOf(node, text));
    const body = `'use strict';${edited(text, edits)}\n;return {${exportsOf(module)}};`;
    // biome-ignore lint/security/noGlobalEval: running the code is the purpose, and `new Function` would shift its lines.
    return globalThis.eval(`({${scopeNames}}) => function () {${body}}.call()\n//# sourceURL=${FILE}`);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // Acorn adds the position to the error, and to its message.
    const { loc } = error as { loc?: { line: number } };
    return {
      type: 'failure',
      text: `SyntaxError: ${error.message.replace(/ \(\d+:\d+\)$/, '')}`,
      line: loc?.line ?? null,
    };
  }
}

/** Yields a node of the syntax tree, and all nodes below it. */
function* nodesOf(node: AnyNode): Generator<AnyNode> {
  yield node;
  for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') yield* nodesOf(child);
}

function editsOf(node: AnyNode, source: string): Edit[] {
  if (('async' in node && node.async) || ('await' in node && node.await) || node.type === 'AwaitExpression') {
    refuse(node, 'The lab has no async functions. Return at once, and handle the reply in onMessage.');
  }

  switch (node.type) {
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'WhileStatement':
    case 'DoWhileStatement': {
      const { start, end } = node.body;
      return [
        { start, end: start, text: `{${LOOP_GUARD}(${node.loc!.start.line});` },
        { start: end, end, text: '}' },
      ];
    }
    case 'ExportNamedDeclaration': {
      if (node.source) refuse(node, 'The lab has no imports. Write everything in one file.');
      const end = node.declaration?.start ?? node.end;
      return [{ start: node.start, end, text: `;${source.slice(node.start, end).replace(/./g, '')}` }];
    }
    case 'ImportDeclaration':
    case 'ImportExpression':
    case 'ExportAllDeclaration':
      return refuse(node, 'The lab has no imports. Its functions, such as send, are already in scope.');
    case 'ExportDefaultDeclaration':
      return refuse(node, 'Export each function by its name, as in “export function status”.');
    default:
      return [];
  }
}

function refuse(node: AnyNode, message: string): never {
  throw Object.assign(new SyntaxError(message), { loc: node.loc!.start });
}

function edited(source: string, edits: readonly Edit[]): string {
  let result = '';
  let position = 0;
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start)) {
    result += source.slice(position, start) + text;
    position = end;
  }
  return result + source.slice(position);
}

/** Returns the exports as the properties of an object literal. */
function exportsOf(module: Module): string[] {
  return module.body.flatMap((statement) => {
    if (statement.type !== 'ExportNamedDeclaration') return [];
    const { declaration, specifiers } = statement;
    if (!declaration) return specifiers.map(({ exported, local }) => `${nameOf(exported)}: ${nameOf(local)}`);
    if (declaration.type !== 'VariableDeclaration') return [declaration.id.name];
    return declaration.declarations.flatMap(({ id }) => variablesOf(id));
  });
}

const nameOf = (node: AnyNode): string =>
  node.type === 'Literal' ? JSON.stringify(node.value) : variablesOf(node).join();

/** Returns the variables of a declaration such as `status` or `{ onMessage, onTimer }`. */
function variablesOf(pattern: AnyNode): string[] {
  if (pattern.type === 'Identifier') return [pattern.name];
  if (pattern.type === 'Property') return variablesOf(pattern.value);
  return pattern.type === 'ObjectPattern' ? pattern.properties.flatMap(variablesOf) : [];
}
