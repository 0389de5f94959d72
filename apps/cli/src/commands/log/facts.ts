import type { Context } from '../../shared/context.ts';

/** Formats name-value pairs, one per line, with the name in bold. */
export function facts(context: Context, lines: readonly (readonly [string, string])[]): string {
  const width = Math.max(...lines.map(([name]) => name.length));
  return lines.map(([name, value]) => `  ${context.bold(name.padEnd(width))}  ${value}\n`).join('');
}
