import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { membersTable } from '../../shared/members-table.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { logOperators } from './operators.ts';

/** `dsys paxos members`: lists the members of a log. */
export const membersCommand: CommandSpec<OperatorOptions> = {
  name: 'members',
  summary: 'list the members of a log, with their roles and replication lag',
  description: 'Prints the leader’s member list. A failed member stays in the list until it is removed.',
  options: connectionOptionsFor('paxos'),
  json: 'one JSON object: kind "dsys-multi-paxos-members"',
  examples: [['dsys paxos members --url http://localhost:9101,http://localhost:9102', 'list all members']],
  async run(context, { json = false, ...options }) {
    const { status } = await logOperators(context, options).leader();
    const { cluster, id: leader, ballot, members, followers, lastIndex } = status;
    if (json) {
      const summary = { cluster, leader, ballot, ...members, followers, lastIndex };
      await context.writeJson({ kind: 'dsys-multi-paxos-members', version: 1, ...summary });
      return EXIT.ok;
    }

    const roles = [
      ...(members?.voters ?? []).map((member) => [member, 'votes'] as const),
      ...(members?.learners ?? []).map((member) => [member, 'learns'] as const),
    ];
    await context.write(membersTable(context, roles, { cluster, leader, followers, lastIndex }));
    return EXIT.ok;
  },
};
