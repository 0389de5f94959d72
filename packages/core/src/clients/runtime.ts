/** Access to Node.js from files that browsers also import. */

interface Globals {
  readonly process?: { getBuiltinModule?(name: string): unknown };
  readonly navigator?: { readonly userAgent?: string };
}

/**
 * Whether the runtime is Node.js itself. Deno, Bun and Cloudflare Workers emulate its modules, but have their own user
 * agents. That of Node.js is `Node.js/MAJOR`, unless `--no-experimental-global-navigator` has removed it
 * (https://nodejs.org/api/globals.html#navigatoruseragent).
 */
export function isNodeJs(): boolean {
  const { process, navigator } = globalThis as Globals;
  return process?.getBuiltinModule !== undefined && (navigator?.userAgent ?? 'Node.js').startsWith('Node.js');
}

/** Loads a Node.js module lazily with `process.getBuiltinModule`, which bundlers leave alone. */
export function nodeModule<M>(name: string): M {
  const found = (globalThis as Globals).process?.getBuiltinModule?.(name);
  if (found === undefined) {
    throw new Error(`this runtime has no ${name}: the client listener and client certificates require Node.js`);
  }
  return found as M;
}
