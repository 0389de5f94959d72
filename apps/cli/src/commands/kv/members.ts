import type { EtcdClient, EtcdMember } from '@dsys/kv/etcd-client';
import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { confirm, unneededYesOption, yesOption } from '../../shared/confirm.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, usageError } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import { table } from '../../shared/table.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { hexOf, writeDocument } from './output.ts';

/** A change may wait for the leader to notice that a member is down, and for an election. */
const CHANGE_TIMEOUT_SECONDS = 30;
const MEMBER = ['<member>', 'the member’s name, or its ID from dsys kv members'] as const;
const CHANGE_JSON = 'one JSON object: kind "dsys-kv-change"';

/** `dsys kv members`: lists the members. */
export const membersCommand: CommandSpec<ConnectionOptions> = {
  name: 'members',
  summary: 'list the members and their addresses',
  description:
    'Lists the members that one endpoint knows, which needs no leader. A member has no name until it has started. ' +
    'For a cluster without an etcd endpoint, use dsys raft members.',
  options: connectionOptions(),
  json: 'one JSON object per member: kind "dsys-kv-member"',
  examples: [['dsys kv members --endpoints 10.0.0.1:2379', 'list the members']],
  run: (context, { json, ...connection }) =>
    withClient(context, connection, async (kv) => {
      const members = await kv.members();
      if (json) {
        for (const { id, ...rest } of members) await writeDocument(context, 'member', { memberId: hexOf(id), ...rest });
        return EXIT.ok;
      }

      const urls = (all: readonly string[]): string => showAddress(all.join(','), 200) || '–';
      const rows = members.map(({ id, name, isLearner, peerUrls, clientUrls }) => [
        showText(name) || '(not started)',
        hexOf(id),
        isLearner ? 'learner' : 'voter',
        urls(peerUrls),
        urls(clientUrls),
      ]);

      const columns = ['member', 'ID', 'role', 'peer URL', 'client URLs'].map((title) => ({ title }));
      await context.write(table(context, columns, rows));
      return EXIT.ok;
    }),
};

/** `dsys kv add`: invites the node at an address. */
export const addMemberCommand: CommandSpec<ConnectionOptions & { readonly learner?: true }> = {
  name: 'add',
  summary: 'allow a new member to join at an address',
  description:
    'Start the member before or afterwards, on an empty folder. Its --members must list it at exactly this address, and at least ' +
    'one current member. It votes once it has caught up, unless it is added as a learner. ' +
    'With the address of a voter whose removal is pending, the command cancels that removal.',
  operands: [['<address>', 'the address at which the other members will reach it: HOST:PORT']],
  options: [
    new Option('--learner', 'do not let it vote until dsys kv promote'),
    unneededYesOption(),
    ...connectionOptions(CHANGE_TIMEOUT_SECONDS),
  ],
  json: CHANGE_JSON,
  examples: [['dsys kv add 10.0.0.4:2380 --endpoints 10.0.0.1:2379', 'add a fourth member']],
  run: (context, { json, learner = false, ...connection }, [address]) =>
    withClient(context, connection, async (kv) => {
      const url = address!.includes('://') ? address! : `http://${address}`;
      const { member } = await kv.call('MemberAdd', { peerURLs: [url], isLearner: learner });
      const id = member?.ID ?? 0n;
      if (member?.name) {
        return report(context, json, 'added', id, `the removal of ${showText(member.name)} was cancelled`);
      }
      return report(context, json, 'added', id, `member ${hexOf(id)} can now start at ${showAddress(address!, 300)}`);
    }),
};

/** `dsys kv promote`: makes a learner a voter. */
export const promoteCommand: CommandSpec<ConnectionOptions> = {
  name: 'promote',
  summary: 'make a learner a voter',
  description: 'Fails unless the learner is running and has caught up with the leader.',
  operands: [MEMBER],
  options: connectionOptions(CHANGE_TIMEOUT_SECONDS),
  json: CHANGE_JSON,
  examples: [['dsys kv promote n4 --endpoints 10.0.0.1:2379', 'let n4 vote']],
  run: (context, { json, ...connection }, [name]) =>
    withClient(context, connection, async (kv) => {
      const { id } = await memberNamed(kv, name!);
      await kv.call('MemberPromote', { ID: id });
      return report(context, json, 'promoted', id, `${showText(name!)} is a voter`);
    }),
};

/** `dsys kv remove`: removes a member. */
export const removeCommand: CommandSpec<ConnectionOptions & { readonly yes?: true }> = {
  name: 'remove',
  summary: 'remove a member',
  description: 'Prompts for confirmation, because a removed member stops, and can rejoin only with an empty folder.',
  operands: [MEMBER],
  options: [yesOption(), ...connectionOptions(CHANGE_TIMEOUT_SECONDS)],
  json: CHANGE_JSON,
  examples: [['dsys kv remove n3 --endpoints 10.0.0.1:2379', 'remove n3']],
  run: (context, { json, yes = false, ...connection }, [name]) =>
    withClient(context, connection, async (kv) => {
      const { id } = await memberNamed(kv, name!);
      if (!(await confirm(context, `Remove ${showText(name!)}?`, yes))) return EXIT.finding;
      await kv.call('MemberRemove', { ID: id });
      return report(context, json, 'removed', id, `${showText(name!)} was removed`);
    }),
};

async function memberNamed(kv: EtcdClient, name: string): Promise<EtcdMember> {
  const members = await kv.members();
  const found =
    members.find((each) => name !== '' && each.name === name) ?? members.find(({ id }) => hexOf(id) === name);
  if (found === undefined) throw usageError(`${showText(name)} is not a member`, 'dsys kv members lists all members.');
  return found;
}

async function report(
  context: Context,
  json: true | undefined,
  change: string,
  id: bigint,
  text: string,
): Promise<number> {
  await (json ? writeDocument(context, 'change', { change, memberId: hexOf(id) }) : context.write(`${text}\n`));
  return EXIT.ok;
}
