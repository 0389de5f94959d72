/** `add`, `remove` and `replace`. Each sends the target membership to one node of the store. */
import type { QuorumMember } from '@dsys/quorum';
import { Option } from 'commander';
import type { CommandSpec } from '../../shared/command.js';
import { confirm, yesOption } from '../../shared/confirm.js';
import type { Context } from '../../shared/context.js';
import { EXIT, inputError, usageError } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { type OperatorOptions, optionsToAsk, reasonOf } from '../../shared/operators.js';
import { nearest } from '../../shared/suggest.js';
import { facts } from '../log/facts.js';
import { memberOf } from '../log/target.js';
import { type Changed, latestOf, operatorsOf } from './store.js';

interface ChangeOptions extends OperatorOptions {
  readonly replacePending?: true;
  readonly yes?: true;
  readonly json?: true;
}

interface NodeOptions extends ChangeOptions {
  readonly zone?: string;
  readonly weight?: string;
  readonly clientUrl?: string;
}

interface LossOptions extends ChangeOptions {
  readonly lost?: true;
}

const replacePendingOption = (): Option =>
  new Option('--replace-pending', 'replace a pending or conflicting membership change');
const lostOption = (): Option =>
  new Option('--lost', 'the node has failed permanently: do not wait for it; it can’t rejoin');
const json = 'one JSON object: kind "dsys-quorum-change", with "outcome" and "nodes"';

/** Adds nodes. */
export const addNodesCommand: CommandSpec<NodeOptions> = {
  name: 'add',
  summary: 'add nodes that were started on an empty disk, and rebalance keys onto them',
  description:
    'Start each node with QuorumNode.join first. The store stays available during rebalancing. The command returns when the new nodes have all their ' +
    'keys, and waits for nodes that are down.',
  operands: [['<nodes...>', 'ID=ADDRESS, the address at which the other nodes reach it']],
  options: [
    new Option('--zone <name>', 'the zone of the new nodes, if the store uses zones'),
    new Option('--weight <number>', 'their share of the keys, relative to others (default: 1)'),
    new Option('--client-url <url>', 'where clients reach the new node'),
    replacePendingOption(),
    ...optionsToAsk('quorum'),
  ],
  deprecatedFlags: { '--instead': '--replace-pending' },
  json,
  examples: [['dsys quorum add n4=10.0.0.4:7000 --url http://localhost:9101', 'a fourth node']],
  run: (context, options, specs) =>
    change(context, options, (members, next, step) => {
      const isRepeated = specs.every((spec) => next.some(({ id }) => id === memberOf(spec, 1).id));
      // A change in its last step finishes before this one starts.
      const before = step === 'new' && !isRepeated ? next : members;
      return { nodes: [...before, ...specs.map((spec) => newNode(before, spec, options))] };
    }),
};

/** Removes nodes. */
export const removeNodesCommand: CommandSpec<LossOptions> = {
  name: 'remove',
  summary: 'remove nodes after transferring their keys to the others',
  description:
    'Prompts for confirmation, because a removed id can’t be reused. The command returns when all keys are transferred; the nodes ' +
    'can then be shut down. With --lost it does not wait for them, and writes stored only on them are lost.',
  operands: [['<ids...>', 'the nodes to remove']],
  options: [lostOption(), replacePendingOption(), yesOption(), ...optionsToAsk('quorum')],
  deprecatedFlags: { '--instead': '--replace-pending' },
  json,
  examples: [
    ['dsys quorum remove n1 --url http://localhost:9102', 'remove n1 before shutting it down'],
    ['dsys quorum remove n1 --lost --url http://localhost:9102', 'remove n1 after a permanent failure'],
  ],
  run: (context, options, ids) =>
    change(
      context,
      options,
      (members, next, step) => {
        const replacesPending = options.replacePending && step === 'known';
        // Abandoning a change removes no node. Its other new nodes still join if the command lists one of them.
        const joining = next.filter(({ id }) => !has(members, id));
        const stay = ids.some((id) => has(joining, id)) ? [...members, ...joining] : [];
        return { nodes: without(members, replacesPending ? stay : next, ids), lost: options.lost ? ids : [] };
      },
      `Remove ${ids.map((id) => showText(id)).join(', ')}?`,
    ),
};

/** Replaces a node. */
export const replaceNodeCommand: CommandSpec<LossOptions> = {
  name: 'replace',
  summary: 'replace a node in one step',
  description:
    'Start the new node with QuorumNode.join first. It inherits the old node’s zone and weight. Prompts for confirmation, because the old id can’t ' +
    'be reused. A node that lost its disk needs no replacement: restart it with a higher incarnation, and the other replicas restore its data.',
  operands: [
    ['<id>', 'the node to replace'],
    ['<node>', 'the new one: ID=ADDRESS'],
  ],
  options: [lostOption(), replacePendingOption(), yesOption(), ...optionsToAsk('quorum')],
  deprecatedFlags: { '--instead': '--replace-pending' },
  json,
  examples: [['dsys quorum replace n3 n4=10.0.0.4:7000 --url http://localhost:9101', 'replace a machine']],
  run: (context, options, [id, spec]) =>
    change(
      context,
      options,
      (members, next, step) => {
        const replacesPending = options.replacePending && step === 'known' && has(members, id!);
        const others = without(members, replacesPending ? [] : next, [id!]);
        const { zone, weight } = [...members, ...next].find((member) => member.id === id)!;
        const place = { ...(zone !== undefined && { zone }), ...(weight !== undefined && { weight: `${weight}` }) };
        return { nodes: [...others, newNode(members, spec!, place)], lost: options.lost ? [id!] : [] };
      },
      `Replace ${showText(id!)} by ${showText(spec!)}?`,
    ),
};

/** The target membership, and the nodes that have failed permanently. */
interface Wish {
  readonly nodes: readonly QuorumMember[];
  readonly lost?: readonly string[];
}

async function change(
  context: Context,
  options: ChangeOptions,
  wishOf: (members: readonly QuorumMember[], next: readonly QuorumMember[], step: string) => Wish,
  question?: string,
): Promise<number> {
  const operators = operatorsOf(context, options);
  const { url, status } = await latestOf(operators);
  const { cluster, ring } = status;
  const wish = wishOf(ring.members, ring.nextMembers ?? [], ring.step);
  const names = (nodes: readonly QuorumMember[]) => nodes.map(({ id }) => showText(id)).join(', ');
  if (!options.json)
    await context.write(
      `store ${showText(cluster)}\n\n${facts(context, [
        ['now', names(ring.members)],
        ['then', names(wish.nodes)],
      ])}\n`,
    );
  if (question !== undefined && !(await confirm(context, question, options.yes ?? false))) return EXIT.finding;
  let answer: Changed;
  try {
    const body = { ...wish, ...(options.replacePending && { instead: true }) };
    answer = await operators.ask(url, 'nodes', body, { isSlow: true });
  } catch (error) {
    context.throwIfStopped();
    throw inputError(
      `${status.id} did not respond: ${reasonOf(error)}. The change may still be in progress`,
      'See dsys quorum status, and repeat the command: it is safe to retry.',
    );
  }
  const { outcome, message } = answer;
  if (options.json)
    await context.writeJson({ kind: 'dsys-quorum-change', version: 1, cluster, nodes: wish.nodes, outcome, message });
  else if (outcome === 'changed') await context.write('  done: all nodes have their keys\n');
  else context.note(refusalText(answer));
  return outcome === 'changed' ? EXIT.ok : EXIT.finding;
}

function refusalText({ outcome, message }: Changed): string {
  switch (outcome) {
    case 'bad-request':
      return `refused: ${message}`;
    case 'other-change':
      return 'another change is in progress: see dsys quorum ring. Wait for it, or repeat the command with --replace-pending';
    case 'unavailable':
      return 'the node has left the store or has not joined it yet: pass another node with --url';
    case 'busy':
      return 'the node is overloaded: retry later';
    default:
      return 'the change may still be in progress: see dsys quorum status, and repeat the command; it is safe to retry';
  }
}

const has = (nodes: readonly QuorumMember[], id: string): boolean => nodes.some((node) => node.id === id);

function newNode(
  members: readonly QuorumMember[],
  spec: string,
  { zone, weight, clientUrl }: Pick<NodeOptions, 'zone' | 'weight' | 'clientUrl'>,
): QuorumMember {
  const { id, address } = memberOf(spec, 1);
  if (has(members, id))
    throw usageError(
      `${showText(id)} is in the store already`,
      'A new node needs an id that the store has never used.',
    );
  if (weight !== undefined && !(Number(weight) > 0))
    throw usageError(`--weight must be a number above 0, got ${showText(weight)}`);
  return {
    id,
    address,
    ...(zone !== undefined && { zone }),
    ...(weight !== undefined && { weight: Number(weight) }),
    ...(clientUrl !== undefined && { url: clientUrl }),
  };
}

/**
 * Returns the remaining nodes. If a pending change keeps or adds one of the given nodes, the result is based on the
 * pending ring. Otherwise the nodes that are joining would have to leave again.
 */
function without(
  members: readonly QuorumMember[],
  next: readonly QuorumMember[],
  ids: readonly string[],
): readonly QuorumMember[] {
  const all = [...members, ...next].map(({ id }) => id);
  for (const id of ids) {
    if (all.includes(id)) continue;
    const meant = nearest(id, all);
    const hint = meant === undefined ? 'dsys quorum ring lists all nodes.' : `Did you mean ${meant}?`;
    throw usageError(`${showText(id)} is not in the store`, hint);
  }
  const rest = (next.some(({ id }) => ids.includes(id)) ? next : members).filter(({ id }) => !ids.includes(id));
  if (rest.length === 0) throw usageError('no node would be left', 'To shut down a store, stop its nodes.');
  return rest;
}
