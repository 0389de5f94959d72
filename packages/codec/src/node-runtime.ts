/** Access to Node.js from files that browsers also import. Deno and Bun provide the same interface. */

/** The parts of `process` that such files use. */
export interface NodeProcess {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly execArgv?: readonly string[];
  readonly versions?: { readonly undici?: string };
  /** Defined only if the permission model is enabled. */
  readonly permission?: { has(scope: 'worker'): boolean };
  getBuiltinModule?(name: string): unknown;
}

type MaybeNode = { readonly process?: NodeProcess };

/**
 * Returns `process`, or undefined in a browser. A bundler may define one that lacks any member.
 *
 * @internal
 */
export const nodeProcess = (): NodeProcess | undefined => (globalThis as MaybeNode).process;

/**
 * Returns a module of Node.js, or undefined if the runtime lacks it. Unlike an import, this is ignored by bundlers.
 * `Module` describes the part that the caller uses.
 *
 * @internal
 */
export const builtinModule = <Module = Record<string, unknown>>(name: string): Module | undefined =>
  (globalThis as MaybeNode).process?.getBuiltinModule?.(name) as Module | undefined;
