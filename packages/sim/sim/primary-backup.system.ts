/** `npm run sim -- primary-backup` */
import type { System } from '../src/index.ts';
import type { PlainWords } from '../test/systems/plain.ts';
import { primaryBackupHasty } from '../test/systems/primary-backup.ts';

export { HOW_RUN as options } from '../test/systems/all.ts';
export { primaryBackup as system } from '../test/systems/primary-backup.ts';
export const variants: Record<string, System<PlainWords>> = { hasty: primaryBackupHasty };
