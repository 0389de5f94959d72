/** Finds the public functions, constructors and methods that take options, with the type checker. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../../../scripts/check/program.ts';

export const PACKAGES = readdirSync(join(ROOT, 'packages')).sort();

function entryPointsOf(library: string): [subpath: string, file: string][] {
  const folder = join(ROOT, 'packages', library);
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return Object.entries<Record<string, string>>(exports)
    .filter(([, conditions]) => typeof conditions['@dsys/source'] === 'string')
    .map(([subpath, conditions]) => [subpath.slice(1), join(folder, conditions['@dsys/source']!)]);
}

const isHidden = (node: ts.Node): boolean =>
  (ts.getCombinedModifierFlags(node as ts.Declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0 ||
  ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');

const isOurs = (node: ts.Node): boolean => !node.getSourceFile().fileName.includes('/node_modules/');

/**
 * Returns each package's calls that take options, such as `Ring.of`, `new RingManager` or `/lean Ring.of`. A declaration
 * that several exports share is listed once: under `core` if that exports it, and otherwise under its first export.
 */
export function optionTakers(): Map<string, string[]> {
  const { compilerOptions } = JSON.parse(readFileSync(join(ROOT, 'tsconfig.base.json'), 'utf8'));
  const files = PACKAGES.flatMap(entryPointsOf).map(([, file]) => file);
  const program = ts.createProgram(files, ts.convertCompilerOptionsFromJson(compilerOptions, ROOT).options);

  const seen = new Set<ts.Node>();
  return new Map([...new Set(['core', ...PACKAGES])].map((library) => [library, takersOf(library, program, seen)]));
}

function takersOf(library: string, program: ts.Program, seen: Set<ts.Node>): string[] {
  const checker = program.getTypeChecker();
  const names = new Set<string>();

  const visit = (name: string, signatures: readonly ts.Signature[]): void => {
    for (const { declaration, parameters } of signatures) {
      if (declaration === undefined || seen.has(declaration) || !isOurs(declaration) || isHidden(declaration)) continue;
      seen.add(declaration);
      if (parameters.some((parameter) => isOptions(checker, parameter))) names.add(name);
    }
  };
  const visitMembers = (owner: string, type: ts.Type): void => {
    for (const member of type.getProperties()) {
      if (member.declarations?.some(isHidden) || /^(?:#|__)/.test(member.name)) continue;
      visit(`${owner}.${member.name}`, checker.getTypeOfSymbol(member).getNonNullableType().getCallSignatures());
    }
  };

  for (const [subpath, file] of entryPointsOf(library)) {
    const source = program.getSourceFile(file)!;
    if (/@internal/.test(source.text.slice(0, source.text.indexOf('*/')))) continue;

    for (const exported of checker.getExportsOfModule(checker.getSymbolAtLocation(source)!)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.declarations?.every(isHidden)) continue;
      const prefix = subpath === '' ? '' : `${subpath} `;
      const name = prefix + exported.name;
      if (symbol.flags & ts.SymbolFlags.Value) {
        const value = checker.getTypeOfSymbol(symbol);
        visit(name, value.getCallSignatures());
        // Like `Error` itself, the constructors of errors take any options.
        const isError = checker.getDeclaredTypeOfSymbol(symbol).getProperty('stack') !== undefined;
        if (!isError) visit(`${prefix}new ${exported.name}`, value.getConstructSignatures());
        visitMembers(name, value);
      }
      // The members of an options object are callbacks, which the user implements.
      if (symbol.flags & ts.SymbolFlags.Type && !/Options$/.test(exported.name)) {
        visitMembers(name, checker.getDeclaredTypeOfSymbol(symbol));
      }
    }
  }
  return [...names];
}

/** A parameter holds options if its name or type says so, or if it is a record of data with an optional field. */
function isOptions(checker: ts.TypeChecker, parameter: ts.Symbol): boolean {
  const declared = checker.getTypeOfSymbol(parameter).getNonNullableType();
  const type = checker.getBaseConstraintOfType(declared) ?? declared;
  if (/^(?:options|parameters)$|Options$/.test(parameter.name) || /^\w*Options\b/.test(checker.typeToString(declared)))
    return true;

  if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return false;
  const fields = type.getProperties();
  const isData = (field: ts.Symbol): boolean =>
    checker.getTypeOfSymbol(field).getCallSignatures().length === 0 && (field.declarations ?? []).every(isOurs);
  return fields.every(isData) && fields.some(({ flags }) => flags & ts.SymbolFlags.Optional);
}
