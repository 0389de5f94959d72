import type { CommandSpec } from '../../shared/command.ts';
import { confirm, yesOption } from '../../shared/confirm.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import type { LogFamily } from './family.ts';
import { requestOfService } from './service-request.ts';

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Sets the `this.now` of a `replicate()` service back to the leader's wall clock. */
export const resetClockCommandOf = (family: LogFamily): CommandSpec<OperatorOptions & { readonly yes?: true }> => ({
  name: 'reset-clock',
  summary: 'set this.now of a replicate() service back to the leader’s clock',
  description:
    'A wrong clock on the leader can leave this.now in the future, where it stands still. Correct the clocks of all members ' +
    'first. The reset increments this.clockEpoch. Times that commands have already stored do not change.',
  options: [...connectionOptionsFor(family.name), yesOption()],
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
    if (status.service === undefined) {
      throw inputError(`the leader, ${leader}, has no clock to reset`, 'Only a replicate() service has one.');
    }

    const from = status.service.now;
    if (!(await confirm(context, `Set this.now from ${timeOf(from)} to the clock of ${leader}?`, yes))) {
      return EXIT.finding;
    }

    return requestOfService(
      context,
      operators,
      { url, status },
      {
        route: 'reset-clock',
        success: 'reset',
        json: json ? { kind: `dsys-${family.kind}-reset-clock`, version: 1, from } : null,
        text: ({ now, clockEpoch }) => `this.now is ${timeOf(now!)}, in clock epoch ${clockEpoch}`,
        uncertain: `the clock may or may not be reset: see the warnings of dsys ${family.name} status`,
      },
    );
  },
});
