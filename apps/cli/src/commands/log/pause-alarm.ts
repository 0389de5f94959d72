import type { CommandSpec } from '../../shared/command.ts';
import { inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import type { LogFamily } from './family.ts';
import { requestOfService } from './service-request.ts';

interface AlarmAction {
  readonly name: string;
  readonly summary: string;
  readonly description: string;
  readonly outcome: 'paused' | 'resumed';
}

/** Pauses the alarm of a `replicate()` service. */
export const pauseAlarmCommandOf = (family: LogFamily): CommandSpec<OperatorOptions> =>
  commandOf(family, {
    name: 'pause-alarm',
    summary: 'stop the alarm of a replicate() service from calling its command',
    description:
      'The pause lasts until resume-alarm, also across failovers and restarts, and is part of a backup. All members warn ' +
      'with alarm-paused meanwhile.',
    outcome: 'paused',
  });

/** Ends a pause of the alarm. */
export const resumeAlarmCommandOf = (family: LogFamily): CommandSpec<OperatorOptions> =>
  commandOf(family, {
    name: 'resume-alarm',
    summary: 'end a pause of the alarm of a replicate() service',
    description: 'Whatever became due during the pause runs at once.',
    outcome: 'resumed',
  });

const commandOf = (family: LogFamily, { outcome, ...action }: AlarmAction): CommandSpec<OperatorOptions> => ({
  ...action,
  options: connectionOptionsFor(family.name),
  json: `one JSON object: kind "dsys-${family.kind}-${action.name}", with "outcome"`,
  examples: [
    [
      `dsys ${family.name} ${action.name} --url http://localhost:9101,http://localhost:9102`,
      'takes effect on all members',
    ],
  ],
  async run(context, { json = false, ...options }) {
    const operators = family.operators(context, options);
    const leader = await operators.leader();
    if (!leader.status.service?.release) {
      throw inputError(
        `the leader, ${showText(leader.status.id)}, has no alarm`,
        'Only a replicate() service with commands can have one.',
      );
    }

    return requestOfService(context, operators, leader, {
      route: action.name,
      success: outcome,
      json: json ? { kind: `dsys-${family.kind}-${action.name}`, version: 1 } : null,
      text: () => `the alarm is ${outcome}`,
      uncertain: `the alarm may or may not be ${outcome}: repeat the command`,
    });
  },
});
