/**
 * Keeps readonly tuples as they are written. TypeDoc 0.28 converts most types from the type checker's view, and then
 * drops the labels, optional marks and rest elements of such a tuple: `readonly [A, ...B[]]` becomes `readonly [A, B]`.
 * Its conversion of syntax is right, so these types are converted again from their declarations.
 */
import {
  type Application,
  type Context,
  Converter,
  type DeclarationReflection,
  makeRecursiveVisitor,
  type ParameterReflection,
  ReflectionKind,
  type SignatureReflection,
  type SomeType,
  type TypeParameterReflection,
  TypeScript as ts,
} from 'typedoc';

type Typed = DeclarationReflection | ParameterReflection | SignatureReflection | TypeParameterReflection;

export function keepReadonlyTuples(app: Application): void {
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, symbol) => {
    if (symbol.kindOf(ReflectionKind.VariableOrProperty)) restore(context, symbol);
  });
  app.converter.on(Converter.EVENT_CREATE_SIGNATURE, (context, signature, declaration) => {
    const { typeParameters = [], parameters = [] } = signature;
    restore(context, signature, declaration);
    for (const part of [...typeParameters, ...parameters]) restore(context.withScope(signature), part);
  });
}

function restore(
  context: Context,
  owner: Typed,
  declaration: ts.Node | undefined = context.getSymbolFromReflection(owner)?.declarations?.[0],
): void {
  const node = declaration && writtenTypeOf(declaration);
  if (node === undefined || owner.type === undefined || !hasReadonlyTuple(owner.type)) return;

  // An inherited member is written with the type parameters of its base, which the type checker has replaced.
  const written = context.converter.convertType(context.withScope(owner), node);
  const isInstantiated = !typeParametersIn(written).isSubsetOf(typeParametersIn(owner.type));
  context.project.removeTypeReflections(isInstantiated ? written : owner.type);
  if (!isInstantiated) owner.type = written;
}

function writtenTypeOf(declaration: ts.Node): ts.TypeNode | undefined {
  if (ts.isTypeParameterDeclaration(declaration)) return declaration.constraint;
  return (declaration as ts.HasType).type;
}

function hasReadonlyTuple(type: SomeType): boolean {
  let isFound = false;
  const visitor = makeRecursiveVisitor({
    typeOperator({ operator, target }) {
      if (operator === 'readonly' && target.type === 'tuple') isFound = true;
    },
  });
  type.visit(visitor);
  return isFound;
}

function typeParametersIn(type: SomeType): Set<string> {
  const names = new Set<string>();
  const visitor = makeRecursiveVisitor({
    reference({ name, refersToTypeParameter }) {
      if (refersToTypeParameter) names.add(name);
    },
  });
  type.visit(visitor);
  return names;
}
