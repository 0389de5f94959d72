import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { membersTable } from '../../shared/members-table.ts';
import { type OperatorOptions, operatorOptions, operatorsOf } from './operators.ts';

/** `dsys raft members`: lists the members. */
export const membersCommand: CommandSpec<OperatorOptions> = {
  name: 'members',
  summary: 'list the members, with their roles and replication lag',
  description:
    'Prints the leader’s member list. A failed member stays in the list until it is removed. A voter is “leaving” ' +
    'during joint consensus if it is only in the old configuration.',
  options: operatorOptions(),
  json: 'one JSON object: kind "dsys-raft-members"',
  examples: [['dsys raft members --url http://localhost:9101,http://localhost:9102', 'list all members']],
  async run(context, { json = false, ...options }) {
    const { status } = await operatorsOf(context, options).leader();
    const { cluster, id: leader, term, members, followers, lastIndex } = status;
    if (json) {
      await context.writeJson({
        kind: 'dsys-raft-members',
        version: 1,
        cluster,
        leader,
        term,
        ...members,
        followers,
        lastIndex,
      });
      return EXIT.ok;
    }

    const leaving = (members.outgoing ?? []).filter(({ id }) => !members.voters.some((voter) => voter.id === id));
    const roles = [
      ...members.voters.map((member) => [member, 'votes'] as const),
      ...leaving.map((member) => [member, 'leaving'] as const),
      ...members.learners
        .filter(({ id }) => !leaving.some((one) => one.id === id))
        .map((one) => [one, 'learns'] as const),
    ];

    await context.write(membersTable(context, roles, { cluster, leader, followers, lastIndex }));
    return EXIT.ok;
  },
};
