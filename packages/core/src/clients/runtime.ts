/** Access to Node.js from files that browsers also import. */
import { builtinModule, nodeProcess } from '@dsys/codec';

/**
 * Whether the runtime is Node.js itself. Deno, Bun and Cloudflare Workers emulate its modules, but have their own user
 * agents. That of Node.js is `Node.js/MAJOR`, unless `--no-experimental-global-navigator` has removed it
 * (https://nodejs.org/api/globals.html#navigatoruseragent).
 */
export function isNodeJs(): boolean {
  const userAgent = globalThis.navigator?.userAgent ?? 'Node.js';
  return nodeProcess()?.getBuiltinModule !== undefined && userAgent.startsWith('Node.js');
}

/** Returns a module of Node.js, and throws if the runtime lacks it. */
export function nodeModule<M>(name: string): M {
  const found = builtinModule<M>(name);
  if (found === undefined) {
    throw new Error(`this runtime has no ${name}: the client listener and client certificates require Node.js`);
  }
  return found;
}
