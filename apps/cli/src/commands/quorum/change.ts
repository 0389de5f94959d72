/** `add`, `remove` and `replace`. Each edits the target membership, which includes any pending change. */
import type { QuorumMember } from '@dsys/quorum';
import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.ts';
import { unneededYesOption, yesOption } from '../../shared/confirm.ts';
import { usageError } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import { connectionOptionsFor } from '../../shared/operators.ts';
import { memberOf } from '../log/target.ts';
import { hasEpoch, idsOf, names, type Status } from './store.ts';
import { type ChangeOptions, submitChange } from './submit.ts';

interface NodeOptions extends ChangeOptions {
  readonly zone?: string;
  readonly weight?: string;
  readonly clientUrl?: string;
}

interface LossOptions extends ChangeOptions {
  readonly lost?: true;
  readonly force?: true;
}

const replacePendingOption = (): Option =>
  new Option('--replace-pending', 'discard a pending membership change instead of extending it');
const lossOptions = (): Option[] => [
  new Option('--lost', 'the node has failed permanently: do not wait for it, and ignore its disk from now on'),
  new Option(
    '--force',
    'proceed although no majority is left, after a preview of what may be lost; implies --lost',
  ).implies({ lost: true }),
];
const json = 'one JSON object: kind "dsys-quorum-change", with "outcome", "nodes" and "forced"';

/** Adds nodes. */
export const addNodesCommand: CommandSpec<NodeOptions> = {
  name: 'add',
  summary: 'add nodes that were started on an empty disk, and rebalance keys onto them',
  description:
    'Start each node with QuorumNode.join first. It can reuse the ID of a removed node. The store stays available during rebalancing. ' +
    'The command extends a pending change, and adding a node that is leaving cancels its removal. It prints its progress on stderr, ' +
    'and returns when the new nodes have all their keys. It waits for nodes that are down, but exits with 1 if no majority is up.',
  operands: [['<nodes...>', 'ID=ADDRESS, the address at which the other nodes reach it']],
  options: [
    new Option('--zone <name>', 'the zone of the new nodes, if the store uses zones'),
    new Option('--weight <number>', 'their share of the keys, relative to others (default: 1)'),
    new Option('--client-url <url>', 'where clients reach the new node'),
    replacePendingOption(),
    unneededYesOption(),
    ...connectionOptionsFor('quorum'),
  ],
  json,
  examples: [['dsys quorum add n4=10.0.0.4:7000 --url http://localhost:9101', 'a fourth node']],
  run: (context, options, specs) =>
    submitChange(context, options, (status) => {
      const added = specs.map((spec) => newNode(status, spec, options));
      const nodes = [...without(baseOf(status, options), idsOf(added)), ...added];
      return { nodes, added: idsOf(added), removed: [], lost: [] };
    }),
};

/** Removes nodes. */
export const removeNodesCommand: CommandSpec<LossOptions> = {
  name: 'remove',
  summary: 'remove nodes after transferring their keys to the others',
  description:
    'Prompts for confirmation, prints its progress on stderr, and returns when all keys are transferred; the nodes can then be shut down. ' +
    'The command extends a pending change, and removing a node that is joining cancels its join. With --lost it does not wait for the ' +
    'nodes, and writes stored only on them are lost. If no majority is left, list every node that is down and add --force. ' +
    'A removed ID can be added again on an empty disk.',
  operands: [['<ids...>', 'the nodes to remove']],
  options: [...lossOptions(), replacePendingOption(), yesOption(), ...connectionOptionsFor('quorum')],
  json,
  examples: [
    ['dsys quorum remove n1 --url http://localhost:9102', 'remove n1 before shutting it down'],
    ['dsys quorum remove n1 --lost --url http://localhost:9102', 'remove n1 after a permanent failure'],
    ['dsys quorum remove n1 n3 --force --url http://localhost:9102', 'continue with the last of three nodes'],
  ],
  run: (context, options, ids) =>
    submitChange(
      context,
      options,
      (status) => {
        checkKnown(status, ids);
        // Discarding a change removes no node. Its other new nodes still join if the command lists one of them.
        const base = baseOf(status, options);
        const joining = without(status.ring.targetMembers, idsOf(base));
        const nodes = without(ids.some((id) => has(joining, id)) ? [...base, ...joining] : base, ids);
        if (nodes.length === 0) throw usageError('no node would be left', 'To shut down a store, stop its nodes.');
        return { nodes, added: [], removed: ids, lost: options.lost ? ids : [] };
      },
      `Remove ${names(ids)}?`,
    ),
};

/** Replaces a node. */
export const replaceNodeCommand: CommandSpec<LossOptions> = {
  name: 'replace',
  summary: 'replace a node in one step',
  description:
    'Start the new node with QuorumNode.join first. It inherits the old node’s zone and weight. Prompts for confirmation, extends a ' +
    'pending change, and prints its progress on stderr. A node that lost its disk needs no replacement: start it on an empty disk ' +
    'with the same ID, and the other replicas refill it.',
  operands: [
    ['<id>', 'the node to replace'],
    ['<node>', 'the new one: ID=ADDRESS'],
  ],
  options: [...lossOptions(), replacePendingOption(), yesOption(), ...connectionOptionsFor('quorum')],
  json,
  examples: [['dsys quorum replace n3 n4=10.0.0.4:7000 --url http://localhost:9101', 'replace a machine']],
  run: (context, options, [id, spec]) =>
    submitChange(
      context,
      options,
      (status) => {
        checkKnown(status, [id!]);
        if (memberOf(spec!, 1).id === id) throw usageError(`${showText(id)} cannot replace itself`, EMPTY_DISK_HINT);
        const { zone, weight } = knownMembersOf(status).find((member) => member.id === id) ?? {};
        const place = { ...(zone !== undefined && { zone }), ...(weight !== undefined && { weight: `${weight}` }) };
        const added = newNode(status, spec!, place);
        // Replacing a joining node corrects the pending change, so that change is kept.
        const base = has(status.ring.members, id!) ? baseOf(status, options) : status.ring.targetMembers;
        const nodes = [...without(base, [id!, added.id]), added];
        return { nodes, added: [added.id], removed: [id!], lost: options.lost ? [id!] : [] };
      },
      `Replace ${showText(id!)} by ${showAddress(spec!)}?`,
    ),
};

const EMPTY_DISK_HINT = 'If it has lost its disk, start it on an empty one, and the other replicas refill it.';

const has = (nodes: readonly QuorumMember[], id: string): boolean => nodes.some((node) => node.id === id);

const without = (nodes: readonly QuorumMember[], ids: readonly string[]): QuorumMember[] =>
  nodes.filter(({ id }) => !ids.includes(id));

/** Returns the members of the target and of both rings. A node can occur more than once. */
const knownMembersOf = (status: Status): QuorumMember[] => [
  ...status.ring.targetMembers,
  ...(status.ring.nextMembers ?? []),
  ...status.ring.members,
];

/** Returns the membership that a command edits. */
function baseOf(status: Status, { replacePending }: ChangeOptions): readonly QuorumMember[] {
  const { members, nextMembers, step, lost } = status.ring;
  // Before the first epoch, a change can be discarded only at its first step. At its last step, it always finishes.
  if (!replacePending || (!hasEpoch(status) && step !== 'known')) return without(status.ring.targetMembers, lost);
  return without(step === 'new' ? nextMembers! : members, lost);
}

function newNode(
  status: Status,
  spec: string,
  { zone, weight, clientUrl }: Pick<NodeOptions, 'zone' | 'weight' | 'clientUrl'>,
): QuorumMember {
  const { id, address } = memberOf(spec, 1);
  const { members, nextMembers, lost } = status.ring;
  if (lost.includes(id)) {
    throw usageError(
      `${showText(id)} was declared lost and is still being removed`,
      'Wait for that change to finish, or use another ID.',
    );
  }
  if ([members, nextMembers ?? members, status.ring.targetMembers].every((nodes) => has(nodes, id))) {
    throw usageError(`${showText(id)} is in the store already`, EMPTY_DISK_HINT);
  }
  if (weight !== undefined && !(Number(weight) > 0)) {
    throw usageError(`--weight must be a number above 0, got ${showText(weight)}`);
  }

  return {
    // A node that is joining or leaving keeps the settings that the command omits.
    ...knownMembersOf(status).find((member) => member.id === id),
    id,
    address,
    ...(zone !== undefined && { zone }),
    ...(weight !== undefined && { weight: Number(weight) }),
    ...(clientUrl !== undefined && { url: clientUrl }),
  };
}

/** Throws a usage error for an ID that the store does not know. */
function checkKnown(status: Status, ids: readonly string[]): void {
  // A change can also wait for a node that is outside both rings but still holds copies.
  const all = [...idsOf(knownMembersOf(status)), ...status.ring.waitingFor];
  for (const id of ids) {
    if (all.includes(id)) continue;
    // A similar ID is usually a healthy node, so it must not be suggested for removal.
    throw usageError(
      `${showText(id)} is not in the store`,
      'It may have been removed already. dsys quorum ring lists all nodes.',
    );
  }
}
