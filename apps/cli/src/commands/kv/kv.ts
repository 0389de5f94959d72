import type { Command } from 'commander';
import { addCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { repairCommandOf } from '../log/repair.ts';
import { RAFT } from '../raft/operators.ts';
import { backupCommand } from './backup.ts';
import { devCommand } from './dev.ts';
import { exportCommand } from './export.ts';
import { leasesCommand } from './leases.ts';
import { addMemberCommand, membersCommand, promoteCommand, removeCommand } from './members.ts';
import { getCommand, watchCommand } from './read.ts';
import { jobsCommand, locksCommand, servicesCommand } from './recipes.ts';
import { restoreCommand } from './restore.ts';
import { serveCommand } from './serve.ts';
import { statusCommand } from './status.ts';
import { delCommand, putCommand } from './write.ts';

/** `dsys kv …`: runs members of `@dsys/kv`, and uses any endpoint that speaks etcd's v3 API. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  addCommand(family, devCommand, context, outcome);
  addCommand(family, serveCommand, context, outcome);
  addCommand(family, getCommand, context, outcome);
  addCommand(family, putCommand, context, outcome);
  addCommand(family, delCommand, context, outcome);
  addCommand(family, watchCommand, context, outcome);
  addCommand(family, jobsCommand, context, outcome);
  addCommand(family, locksCommand, context, outcome);
  addCommand(family, leasesCommand, context, outcome);
  addCommand(family, servicesCommand, context, outcome);
  addCommand(family, statusCommand, context, outcome);
  addCommand(family, membersCommand, context, outcome);
  addCommand(family, addMemberCommand, context, outcome);
  addCommand(family, promoteCommand, context, outcome);
  addCommand(family, removeCommand, context, outcome);
  addCommand(family, repairCommandOf(RAFT, 'kv'), context, outcome);
  addCommand(family, backupCommand, context, outcome);
  addCommand(family, restoreCommand, context, outcome);
  addCommand(family, exportCommand, context, outcome);
}
