/** The `add`, `remove` and `replace` commands for replicated logs (Raft and Multi-Paxos). */

import { checkAddresses } from '@dsys/raft';
import { Option } from 'commander';
import { type CommandSpec, integerOption } from '../../shared/command.ts';
import { confirm, unneededYesOption, yesOption } from '../../shared/confirm.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import type { Reached } from '../../shared/log-nodes.ts';
import { connectionOptionsFor, type OperatorOptions } from '../../shared/operators.ts';
import { shellWord } from '../../shared/shell-word.ts';
import { count, plural } from '../../shared/table.ts';
import { facts } from './facts.ts';
import type { Answered, LogFamily, NodeStatus } from './family.ts';
import { checkDiskIsGone, inviteNewMembers, JOIN_TIMEOUT_MS, withAssignedDisk } from './invite.ts';
import { membershipLines, namesOf } from './members-text.ts';
import { cancelRemovals, leavingVoters, pendingRemovalText } from './pending-removals.ts';
import { askOrThrow, REPEAT_COMMAND, type RequestContext, refusalText } from './requests.ts';
import { Change, type Member, type Members, memberOf, spare } from './target.ts';

interface ChangeOptions extends OperatorOptions {
  readonly yes?: true;
  readonly json?: true;
}

interface AddOptions extends ChangeOptions {
  readonly learner?: true;
  readonly incarnation?: number;
}

/** `joined` lists the nodes that this command has already added by invitation. */
type TargetOf = (members: Change, status: NodeStatus, joined: readonly string[]) => Members;

const jsonHelp = ({ kind }: LogFamily): string =>
  `one JSON object: kind "dsys-${kind}-change", with "outcome" and "members"`;

/** Adds nodes. */
export const addCommandOf = (family: LogFamily): CommandSpec<AddOptions> => ({
  name: 'add',
  summary: 'add nodes that were started on an empty disk; they catch up, then vote',
  description:
    `Start each node with replicate() or ${family.node}.join first. The leader replicates the log to it, and the node becomes a voter once it has caught up; ` +
    `until then it does not count toward a quorum. The command returns when the change is ${family.decided}. A node that can’t keep up ` +
    `${family.late} (exit code 1): repeat the command. With replicate(), the command calls members.add() and waits for ` +
    `${JOIN_TIMEOUT_MS / 1000} s. A node that takes longer stays invited (exit code 1), and joins by itself. ` +
    'Adding a voter at its current address cancels its pending removal.',
  operands: [['<members...>', 'ID=ADDRESS, the address at which the other nodes reach it']],
  options: [
    new Option('--learner', 'add them as learners (non-voting replicas)'),
    integerOption(
      '--incarnation <number>',
      'incarnation that the nodes were started with (default: 1; replicate() assigns its own)',
      1,
      2 ** 31,
    ),
    unneededYesOption(),
    ...connectionOptionsFor(family.name),
  ],
  json: jsonHelp(family),
  examples: [
    [`dsys ${family.name} add n4=10.0.0.4:7000 --url http://localhost:9101`, 'a fourth voter'],
    [
      `dsys ${family.name} add far=10.9.0.1:7000 --learner --url http://localhost:9101`,
      'a remote replica that does not delay commits',
    ],
  ],
  run(context, options, specs) {
    const addedOf = (): Member[] => specs.map((spec) => memberOf(spec, options.incarnation ?? 1));
    const targetOf: TargetOf = (members, status) =>
      members.add(
        addedOf().map((member) => withAssignedDisk(member, status)),
        options.learner ? 'learners' : 'voters',
      );
    return change(context, family, options, targetOf, { addedOf });
  },
});

/** Removes nodes. */
export const removeCommandOf = (family: LogFamily): CommandSpec<ChangeOptions> => ({
  name: 'remove',
  summary: 'remove running or failed nodes from the cluster',
  description:
    `Prompts for confirmation, because a removed node can rejoin only with an empty disk. The command returns when the removal is ${family.decided}; ` +
    'the nodes can then be shut down. A leader transfers leadership before it is removed. ' +
    'If too many of the remaining voters are down or can’t write, the command removes nothing and names them (exit code 1).',
  operands: [['<ids...>', 'the nodes to remove']],
  options: [yesOption(), ...connectionOptionsFor(family.name)],
  json: jsonHelp(family),
  examples: [
    [
      `dsys ${family.name} remove n1 --url http://localhost:9101,http://localhost:9102`,
      'remove n1 before shutting it down',
    ],
  ],
  run: (context, options, ids) =>
    change(context, family, options, (members) => members.remove(ids), {
      question: `Remove ${ids.map((id) => showText(id)).join(', ')}?`,
    }),
});

/** Replaces a node. */
export const replaceCommandOf = (family: LogFamily): CommandSpec<ChangeOptions> => ({
  name: 'replace',
  summary: 'replace a node, such as a dead machine, or replace a node’s disk',
  description:
    'With replicate(), the command adds the new node and removes the old one only if the new one has joined; a new disk needs no command. ' +
    `With ${family.node}, start the new node with ${family.node}.join first. It catches up as a learner, then replaces the old voter in one step. To replace only the disk, ` +
    `keep the id and start the node with the next incarnation, which dsys ${family.name} members shows as “disk”. ` +
    'Prompts for confirmation, because the old disk can’t be used afterwards.',
  operands: [
    ['<id>', 'the node to replace'],
    ['<member>', 'the new node: ID=ADDRESS'],
  ],
  options: [yesOption(), ...connectionOptionsFor(family.name)],
  json: jsonHelp(family),
  examples: [
    [`dsys ${family.name} replace n3 n4=10.0.0.4:7000 --url http://localhost:9101`, 'replace a machine'],
    [`dsys ${family.name} replace n3 n3=10.0.0.3:7000 --url http://localhost:9101`, 'n3 has lost its disk'],
  ],
  run: (context, options, [id, spec]) =>
    change(
      context,
      family,
      options,
      (members, status, joined) => {
        if (memberOf(spec!, 1).id === id) checkDiskIsGone(id, status);
        return joined.length > 0 ? members.remove([id!]) : members.replace(id!, spec!);
      },
      { question: `Replace ${showText(id!)} by ${showAddress(spec!)}?` },
    ),
});

/**
 * Prints the current and the target membership, prompts for confirmation if needed, makes the change, and prints the
 * outcome.
 */
async function change(
  context: Context,
  family: LogFamily,
  options: ChangeOptions,
  targetOf: TargetOf,
  { question, addedOf }: { readonly question?: string; readonly addedOf?: () => readonly Member[] },
): Promise<number> {
  const { json = false, yes = false } = options;
  const operators = family.operators(context, options);
  const found = await operators.leader();
  const { members, cluster, id: leader } = found.status;
  const from = members!; // A leader always knows the members.
  const target = targetOf(new Change(from, family.name), found.status, []);
  const rest = family.restOf?.(from, target) ?? {};
  const again = retryText(family, from, target);
  const requestContext = { family, operators, again };

  // Adding a voter cancels its pending removal. The plan shows the members after the other removals.
  const added = addedOf?.() ?? [];
  const leaving = await leavingVoters(context, requestContext, found, added);
  const kept = leaving.filter((voter) => added.some(({ id, address }) => id === voter.id && address === voter.address));
  const pending = leaving.filter((voter) => !kept.includes(voter));
  const voters = target.voters.filter((voter) => !pending.some(({ id }) => id === voter.id));
  const plan = { cluster, leader, from, target: { ...target, voters }, hasQuorums: 'quorums' in rest };
  if (!json) await context.write(planText(context, plan));

  for (const voter of pending) context.note(`warning: ${pendingRemovalText(family, voter)}`);
  const addressProblem = checkAddresses([...target.voters, ...target.learners]);
  if (addressProblem !== null) context.note(`warning: ${addressProblem.replace('dsys raft', `dsys ${family.name}`)}`);
  if (question !== undefined && !(await confirm(context, question, yes))) return EXIT.finding;

  const refusal = await cancelRemovals(context, requestContext, found, kept);
  const joined = refusal ?? (await inviteNewMembers(context, requestContext, found, target));
  const answer = Array.isArray(joined) ? await commit(context, requestContext, found, targetOf, joined) : joined;
  const isDone = answer.outcome === 'changed';

  if (json) {
    const { httpStatus: _, configuration, ...said } = answer;
    const head = { kind: `dsys-${family.kind}-change`, version: 1, cluster };
    await context.writeJson({ ...head, members: configuration ?? null, ...said });
  } else if (isDone && kept.length > 0) {
    await context.write(`  done: the removal of ${namesOf(kept)} was cancelled\n`);
  } else if (isDone) {
    // The initial membership has no log entry.
    const place = answer.index === 0 ? '' : ` as ${family.place} ${count(answer.index!)}`;
    await context.write(`  done, and ${family.decided}${place}\n`);
  } else {
    context.note(refusalText(family, answer, again, keptVoters(from, target)));
  }

  return isDone ? EXIT.ok : EXIT.finding;
}

/** Returns the IDs of the voters that the change leaves as they are. */
const keptVoters = (from: Members, target: Members): string[] =>
  from.voters
    .filter(({ id, incarnation }) =>
      target.voters.some((voter) => voter.id === id && voter.incarnation === incarnation),
    )
    .map(({ id }) => id);

/** Requests the part of the change that invitations have not made. If nothing is left, the leader confirms the members. */
async function commit(
  context: Context,
  requestContext: RequestContext,
  found: Reached<NodeStatus>,
  targetOf: TargetOf,
  joined: readonly string[],
): Promise<Answered> {
  const { family, operators } = requestContext;
  const leader = joined.length === 0 ? found : await operators.leader();
  const from = leader.status.members!;
  const target = targetOf(new Change(from, family.name), leader.status, joined);
  return askOrThrow(context, requestContext, leader, 'members', { ...target, ...family.restOf?.(from, target), from });
}

/**
 * Describes how to resume a change. Repeating `replace` for a new disk would request the incarnation after it, which
 * does not exist.
 */
function retryText(family: LogFamily, from: Members, target: Members): string {
  const before = [...from.voters, ...from.learners];
  const isNewIncarnation = ({ id, incarnation }: Member): boolean =>
    before.some((known) => known.id === id && known.incarnation !== incarnation);
  const readded = [...target.voters, ...target.learners].find(isNewIncarnation);
  if (readded === undefined) return REPEAT_COMMAND;
  const { id, address, incarnation } = readded;
  const learnerFlag = target.learners.includes(readded) ? ' --learner' : '';
  return `continue with dsys ${family.name} add ${shellWord(`${id}=${address}`)} --incarnation ${incarnation}${learnerFlag}`;
}

interface Plan {
  readonly cluster: string;
  readonly leader: string;
  readonly from: Members;
  readonly target: Members;
  /**
   * Whether the log uses custom quorums, which the change preserves. Otherwise a quorum is a majority of the voters.
   */
  readonly hasQuorums: boolean;
}

function planText(context: Context, { cluster, leader, from, target, hasQuorums }: Plan): string {
  const lines: [string, string][] = [
    ['now', `${namesOf(from.voters)}${from.learners.length === 0 ? '' : `; learning: ${namesOf(from.learners)}`}`],
    ...membershipLines(target),
    hasQuorums
      ? ['quorums', 'its own, as before']
      : ['may fail', `${plural(spare(target.voters.length), 'node')} of ${target.voters.length}${advice(target)}`],
  ];
  return `cluster ${showText(cluster)}, led by ${showText(leader)}\n\n${facts(context, lines)}\n`;
}

const advice = ({ voters }: Members): string =>
  voters.length % 2 === 0 ? `, no more than with ${voters.length - 1}: an odd number is better` : '';
