import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import type { LogFamily } from './family.ts';
import { askOrThrow, refusalText } from './requests.ts';

/** Makes another node the leader. */
export const transferCommandOf = (family: LogFamily): CommandSpec<OperatorOptions> => ({
  name: 'transfer',
  summary: 'transfer leadership to another voter, for example before restarting the leader',
  description:
    'The leader stops accepting commands, waits until the target has caught up, and has it start an election. The command ' +
    'does not prompt for confirmation, because another transfer can undo it.',
  operands: [['<id>', 'the new leader']],
  options: connectionOptionsFor(family.name),
  json: `one JSON object: kind "dsys-${family.kind}-transfer", with "outcome"`,
  examples: [
    [`dsys ${family.name} transfer n2 --url http://localhost:9101,http://localhost:9102`, 'make n2 the leader'],
  ],
  async run(context, { json = false, ...options }, [to]) {
    const operators = family.operators(context, options);
    const found = await operators.leader();
    const { status } = found;
    const isAtTarget = status.id === to;
    const { httpStatus: _, ...answer } = isAtTarget
      ? { httpStatus: 200, outcome: 'transferred', to: to! }
      : await askOrThrow(context, { family, operators }, found, 'transfer', { to });
    const isDone = answer.outcome === 'transferred';

    if (json) {
      await context.writeJson({ kind: `dsys-${family.kind}-transfer`, version: 1, from: status.id, ...answer });
    } else if (isAtTarget) {
      await context.write(`${showText(to!)} is already the leader\n`);
    } else if (isDone) {
      await context.write(`transferred leadership from ${showText(status.id)} to ${showText(to!)}\n`);
    } else if (answer.outcome === 'not-transferred') {
      context.note(`${to} was not elected in time; the leader is ${answer.leader ?? 'unknown'}`);
    } else {
      context.note(refusalText(family, { httpStatus: 0, ...answer }));
    }

    return isDone ? EXIT.ok : EXIT.finding;
  },
});
