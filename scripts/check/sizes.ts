/**
 * Checks that every library has a bundle size budget in `.size-limit.js`, and that its main imports stay within that
 * budget.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Check, Finding } from './check.ts';
import { program } from './program.ts';
import { published, readMembers } from './workspace.ts';

const TABLE = '.size-limit.js';

interface Measured {
  /** The name of the row in `.size-limit.js`, in the form `{ names } from specifier`. */
  readonly name: string;
  readonly size: number;
  readonly sizeLimit: number;
  readonly passed: boolean;
}

export const sizes: Check = {
  name: 'sizes',
  holds: 'The headline import of each package stays within its budget, bundled for a browser and compressed.',
  needsBuild: true,
  async run(root, note) {
    // size-limit loads the plugins listed in the nearest manifest, and searches upward from there for its
    // configuration.
    const tools = join(root, 'tools');
    const ended = await program('size-limit', ['--json'], { cwd: existsSync(tools) ? tools : root });
    const measured = parse(ended.stdout);
    if (measured === undefined) {
      const what = `size-limit could not measure:\n      ${ended.output.trim().split('\n').slice(0, 12).join('\n      ')}`;
      const todo = 'mostly a row that names what the package does not export, or a package that is not there';
      return [{ at: TABLE, what, todo }];
    }

    const findings: Finding[] = [];
    for (const { name, size, sizeLimit, passed } of measured) {
      note(`${name}: ${size} of ${sizeLimit} bytes`);
      if (passed) continue;
      const todo = `see what it pulls in, or raise its row in ${TABLE} with the reason in the commit`;
      findings.push({
        at: packageOf(name),
        what: `${name} takes ${size} bytes, ${size - sizeLimit} over its budget`,
        todo,
      });
    }

    for (const { kind, manifest } of published(readMembers(root))) {
      if (kind !== 'library' || measured.some(({ name }) => packageOf(name) === manifest.name)) continue;
      findings.push({
        at: TABLE,
        what: `has no row for ${manifest.name}`,
        todo: 'add its headline import with a budget',
      });
    }

    return findings;
  },
};

/** Parses size-limit's output. Returns undefined if it is an error object or is not JSON. */
function parse(stdout: string): readonly Measured[] | undefined {
  try {
    const json: unknown = JSON.parse(stdout);
    return Array.isArray(json) ? (json as readonly Measured[]) : undefined;
  } catch {
    return undefined;
  }
}

/** `{ a } from @dsys/hash/stream` → `@dsys/hash`. */
function packageOf(name: string): string {
  return name
    .replace(/^.* from /, '')
    .split('/')
    .slice(0, 2)
    .join('/');
}
