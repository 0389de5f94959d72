/** Lists the functions, static methods and instance methods in each `api.md`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../../../scripts/check/program.ts';
import { INSTANCES } from './instances.ts';

export interface Parameter {
  readonly name: string;
  readonly type: string;
  readonly isOptional: boolean;
}

export interface Call {
  readonly name: string;
  readonly parameters: readonly Parameter[];
  readonly run: (args: readonly unknown[]) => unknown;
}

type Callable = (...args: readonly unknown[]) => unknown;
type Exports = Record<string, (Callable & Record<string, Callable>) | undefined>;

export async function callsOf(library: string): Promise<Call[]> {
  const report = readFileSync(join(ROOT, 'packages', library, 'api.md'), 'utf8');
  const calls: Call[] = [];
  for (const [, specifier, code] of report.matchAll(/^## `(@.+)`\n\n```ts\n([\s\S]*?)^```/gm)) {
    const exports = (await import(specifier!)) as Exports;
    for (const node of ts.createSourceFile('api.ts', code!, ts.ScriptTarget.Latest, true).statements) {
      if (!(ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node)) || node.name === undefined) continue;
      const name = node.name.text;
      const found = exports[name];
      if (found === undefined) continue;
      const at = `${specifier} ${name}`;
      if (ts.isFunctionDeclaration(node))
        calls.push({ name: at, parameters: parametersOf(node), run: (args) => found(...args) });
      else calls.push(...methodsOf(node, at, found, () => INSTANCES[name]?.(exports as never)));
    }
  }
  return calls;
}

function methodsOf(
  node: ts.ClassDeclaration,
  at: string,
  found: Record<string, Callable>,
  instance: () => unknown,
): Call[] {
  const is = (member: ts.MethodDeclaration, kind: ts.SyntaxKind): boolean =>
    member.modifiers?.some((modifier) => modifier.kind === kind) ?? false;
  const isInstantiable = instance() !== undefined;
  return node.members.filter(ts.isMethodDeclaration).flatMap((member) => {
    const method = member.name.getText();
    const isStatic = is(member, ts.SyntaxKind.StaticKeyword);
    if (is(member, ts.SyntaxKind.ProtectedKeyword) || !(isStatic || isInstantiable)) return [];
    const run = async (args: readonly unknown[]): Promise<unknown> =>
      (isStatic ? found : ((await instance()) as typeof found))[method]!(...args);
    return [{ name: `${at}.${method}`, parameters: parametersOf(member), run }];
  });
}

function parametersOf({ parameters }: ts.SignatureDeclaration): Parameter[] {
  return parameters
    .filter(({ name }) => name.getText() !== 'this')
    .map(({ name, type, questionToken }) => ({
      name: name.getText(),
      type: type!.getText().replace(/\s+/g, ' '),
      isOptional: questionToken !== undefined,
    }));
}
