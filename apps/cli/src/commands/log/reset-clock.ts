import type { CommandSpec } from '../../shared/command.js';
import { confirm, yesOption } from '../../shared/confirm.js';
import { EXIT, inputError } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { type OperatorOptions, optionsToAsk, reasonOf } from '../../shared/operators.js';
import type { LogFamily } from './family.js';

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Sets the `this.now` of a `replicate()` service back to the leader's wall clock. */
export const resetClockCommandOf = (family: LogFamily): CommandSpec<OperatorOptions & { readonly yes?: true }> => ({
  name: 'reset-clock',
  summary: 'set this.now of a replicate() service back to the leader’s clock',
  description:
    'A wrong clock on the leader can leave this.now in the future, where it stands still. Correct the clocks of all members ' +
    'first. The reset increments this.clockEpoch. Times that commands have already stored do not change.',
  options: [...optionsToAsk(family.name), yesOption()],
  json: `one JSON object: kind "dsys-${family.kind}-reset-clock", with "outcome"`,
  examples: [
    [
      `dsys ${family.name} reset-clock --url http://localhost:9101,http://localhost:9102`,
      'shows this.now, and prompts for confirmation',
    ],
  ],
  async run(context, { json = false, yes = false, ...options }) {
    const operators = family.operators(context, options);
    const { url, status } = await operators.leader();
    const leader = showText(status.id);
    if (status.service === undefined)
      throw inputError(
        `the leader, ${leader}, has no clock to reset`,
        'Only a replicate() service of release 0.2 or later has one.',
      );
    const from = status.service.now;
    if (!(await confirm(context, `Set this.now from ${timeOf(from)} to the clock of ${leader}?`, yes)))
      return EXIT.finding;
    const uncertain = `the clock may or may not be reset: see the warnings of dsys ${family.name} status`;
    const { httpStatus: _, ...answer } = await operators
      .ask(url, 'reset-clock', {}, { isSlow: true })
      .catch((error: unknown) => {
        context.throwIfStopped();
        throw inputError(`${leader} did not respond (${reasonOf(error)}), so ${uncertain}`);
      });
    const isDone = answer.outcome === 'reset';
    if (json) await context.writeJson({ kind: `dsys-${family.kind}-reset-clock`, version: 1, from, ...answer });
    else if (isDone) await context.write(`this.now is ${timeOf(answer.now!)}, in clock epoch ${answer.clockEpoch}\n`);
    else context.note(answer.outcome === 'refused' ? `refused: ${showText(answer.message ?? '', 400)}` : uncertain);
    return isDone ? EXIT.ok : EXIT.finding;
  },
});
