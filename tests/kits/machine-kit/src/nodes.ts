/** The current Node.js, and other versions in `.tools/`, for tests that results do not depend on V8 or SQLite. */
import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export interface Node {
  readonly name: string;
  readonly path: string;
}

export const HERE: Node = { name: `Node ${process.versions.node}`, path: process.execPath };

const TOOLS = fileURLToPath(new URL('../../../../.tools/', import.meta.url));

/** `micromamba create -p .tools/node24 -c conda-forge nodejs=24` puts one there, as does unpacking one of Node's releases. */
export const OTHER_NODES: readonly Node[] = (existsSync(TOOLS) ? readdirSync(TOOLS) : [])
  .filter((name) => /^node\d+$/.test(name))
  .map((name) => ({ name: name.replace('node', 'Node '), path: `${TOOLS}${name}/bin/node` }))
  .filter(({ path }) => existsSync(path));
