import type { CommandSpec } from '../../shared/command.ts';
import { confirm, yesOption } from '../../shared/confirm.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import type { LogFamily } from './family.ts';
import { requestOfService } from './service-request.ts';
import { versionsText } from './service-text.ts';

/** Activates the pending release of a `replicate()` service. */
export const activateCommandOf = (family: LogFamily): CommandSpec<OperatorOptions & { readonly yes?: true }> => ({
  name: 'activate',
  summary: 'activate the release that all members of a replicate() service have',
  description:
    'Raises the command versions and runs the pending migrations, at one log index on all members. Members cannot be rolled ' +
    'back afterwards. Use it with manual activation, or to retry a failed migration after correcting the data.',
  options: [...connectionOptionsFor(family.name), yesOption()],
  json: `one JSON object: kind "dsys-${family.kind}-activate", with "outcome"`,
  examples: [
    [
      `dsys ${family.name} activate --url http://localhost:9101,http://localhost:9102`,
      'shows the pending release, and prompts for confirmation',
    ],
  ],
  async run(context, { json = false, yes = false, ...options }) {
    const operators = family.operators(context, options);
    const leader = await operators.leader();
    const release = leader.status.service?.release;
    if (!release) {
      throw inputError(
        `the leader, ${showText(leader.status.id)}, has no releases`,
        'Only a replicate() service with commands has them.',
      );
    }

    const target = release.pending === null ? 'the code that all members have' : versionsText(release.pending);
    if (!(await confirm(context, `Activate ${target}? This cannot be undone.`, yes))) return EXIT.finding;

    return requestOfService(context, operators, leader, {
      route: 'activate',
      success: 'activated',
      json: json ? { kind: `dsys-${family.kind}-activate`, version: 1, from: release.active } : null,
      text: ({ active }) => `active release: ${versionsText(active!)}`,
      uncertain: `the release may or may not be activated: see dsys ${family.name} status`,
    });
  },
});
