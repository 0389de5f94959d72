import type { SystemModule } from '@dsys/sim';

/** Builds the `systems` of a `*.systems.ts` file. Each system is named after its key, and inherits `defaults`. */
export function systemTable(
  defaults: Omit<SystemModule, 'system'>,
  table: Readonly<Record<string, SystemModule>>,
): Readonly<Record<string, SystemModule>> {
  return Object.fromEntries(
    Object.entries(table).map(([name, row]) => [name, { ...defaults, ...row, system: { ...row.system, name } }]),
  );
}
