/** Shows and clears the mark that keeps a Raft or Multi-Paxos node stopped after a `SafetyViolation`. */
import { clearSafetyMark, hasSafetyMark } from '@dsys/raft/driver';
import { openLog } from '@dsys/wal/file';
import type { CommandSpec } from '../../shared/command.ts';
import { confirm, yesOption } from '../../shared/confirm.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { readNodeDisk } from '../wal/node-disk.ts';
import { KV_RECOVERY_STEPS } from './recover.ts';

type Family = 'raft' | 'paxos';

/** Returns the paragraph with which `inspect` reports the mark. */
export function safetyMarkText(context: Context, family: Family): string {
  const text =
    'safety mark: the node stopped with SafetyViolation, and refuses to start. ' +
    `Keep its history with dsys ${family} recover-from-survivor, or discard it by moving the folder aside. ` +
    `If a majority still has its history, see dsys ${family} clear-mark --help.`;
  return `\n${context.wrapped(family === 'raft' ? `${text} ${KV_RECOVERY_STEPS}` : text)}`;
}

/** `dsys raft clear-mark` and `dsys paxos clear-mark`. Both protocols store the same mark. */
export const clearMarkCommandOf = (family: Family): CommandSpec<{ readonly yes?: true }> => ({
  name: 'clear-mark',
  summary: 'MAY LOSE DATA: let a node start again after a SafetyViolation',
  description:
    'A node whose history another member contradicts stops, marks its folder, and refuses to start. Clear the mark only if a ' +
    'majority still has this node’s history. First stop every member with the other history and move its folder aside, or it can overwrite this node’s history. ' +
    `If a majority was started from copies, use dsys ${family} recover-from-survivor instead.`,
  operands: [['<folder>', 'the data folder of the stopped node']],
  options: [yesOption()],
  json: `one JSON object: kind "dsys-${family}-mark-cleared"`,
  examples: [[`dsys ${family} clear-mark data/n2`, 'let n2 start again; prompts for confirmation']],
  async run(context, { yes = false, json = false }, [folder]) {
    const wasMarked = await hasSafetyMark(await readNodeDisk(family, context, folder!, ({ log }) => log));
    if (wasMarked) {
      const question =
        'Writes can be lost, unless a majority has this history and no member has the other one. Clear the mark?';
      if (!(await confirm(context, question, yes))) return EXIT.finding;
      await clearMark(folder!);
    }

    if (json) {
      await context.writeJson({ kind: `dsys-${family}-mark-cleared`, version: 1, folder, wasMarked });
    } else {
      const result = wasMarked ? 'the safety mark is cleared. Start the node.' : 'there is no safety mark.';
      await context.write(`${folder}: ${result}\n`);
    }
    return EXIT.ok;
  },
});

async function clearMark(folder: string): Promise<void> {
  try {
    const storage = await openLog(folder, { create: 'never' });
    await clearSafetyMark(storage).finally(() => storage.close());
  } catch (error) {
    throw inputError(`${folder} can't be written: ${(error as Error).message}`);
  }
}
