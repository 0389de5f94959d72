/** The current Node.js, and other versions in `.tools/`, for tests that results do not depend on V8 or SQLite. */
import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { POLYFILLS } from './polyfills.ts';

export interface Node {
  readonly name: string;
  readonly path: string;
  /** A script that must run before the packages' code. The programs of `Bundles` run it by themselves. */
  readonly prelude: string;
}

export const HERE: Node = { name: `Node ${process.versions.node}`, path: process.execPath, prelude: '' };

const TOOLS = fileURLToPath(new URL('../../../../.tools/', import.meta.url));

/** `micromamba create -p .tools/node24 -c conda-forge nodejs=24` puts one there, as does unpacking one of Node's releases. */
export const OTHER_NODES: readonly Node[] = (existsSync(TOOLS) ? readdirSync(TOOLS) : [])
  .filter((name) => /^node\d+$/.test(name))
  .map((name) => ({ name: name.replace('node', 'Node '), path: `${TOOLS}${name}/bin/node`, prelude: POLYFILLS }))
  .filter(({ path }) => existsSync(path));
