/** `add`, `remove` and `replace`: each asks a node of the store for the nodes that there are to be. */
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
  new Option('--lost', 'the node is gone for good: nobody waits for it, and it can’t come back');
const json = 'one JSON object: kind "dsys-quorum-change", with "outcome" and "nodes"';

/** Adds nodes. */
export const addNodesCommand: CommandSpec<NodeOptions> = {
  name: 'add',
  summary: 'add nodes that were started on an empty disk: they take over their share of the keys',
  description:
    'Start each node with QuorumNode.join first. Clients go on while keys move. The command ends when the new nodes have all their ' +
    'keys, and waits for nodes that are down.',
  operands: [['<nodes...>', 'ID=ADDRESS, the address at which the other nodes reach it']],
  options: [
    new Option('--zone <name>', 'the zone of the new nodes, where the others have one'),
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
      // At its last step a change is done before this one begins.
      const before = step === 'new' && !isRepeated ? next : members;
      return { nodes: [...before, ...specs.map((spec) => newNode(before, spec, options))] };
    }),
};

/** Removes nodes. */
export const removeNodesCommand: CommandSpec<LossOptions> = {
  name: 'remove',
  summary: 'remove nodes: the others take over their keys first',
  description:
    'Asks first, since an id that was removed can’t come back. The command ends when the others have all keys; from then on the nodes ' +
    'may be switched off. With --lost nobody waits for them, and writes that they alone have are lost.',
  operands: [['<ids...>', 'the nodes to remove']],
  options: [lostOption(), replacePendingOption(), yesOption(), ...optionsToAsk('quorum')],
  deprecatedFlags: { '--instead': '--replace-pending' },
  json,
  examples: [
    ['dsys quorum remove n1 --url http://localhost:9102', 'before n1 is switched off'],
    ['dsys quorum remove n1 --lost --url http://localhost:9102', 'n1 has burnt down'],
  ],
  run: (context, options, ids) =>
    change(
      context,
      options,
      (members, next, step) => {
        const replacesPending = options.replacePending && step === 'known';
        // A change that is given up removes no node. Its other new nodes still join where the command names one of them.
        const joining = next.filter(({ id }) => !has(members, id));
        const stay = ids.some((id) => has(joining, id)) ? [...members, ...joining] : [];
        return { nodes: without(members, replacesPending ? stay : next, ids), lost: options.lost ? ids : [] };
      },
      `Remove ${ids.map((id) => showText(id)).join(', ')}?`,
    ),
};

/** Puts a node in the place of another. */
export const replaceNodeCommand: CommandSpec<LossOptions> = {
  name: 'replace',
  summary: 'put a node in the place of another, in one step',
  description:
    'Start the new node with QuorumNode.join first. It gets the zone and the weight of the old one. Asks first, since the old id can’t ' +
    'come back. A node that lost its disk needs no replacement: start it again with a higher incarnation, and the others refill it.',
  operands: [
    ['<id>', 'the node to replace'],
    ['<node>', 'the new one: ID=ADDRESS'],
  ],
  options: [lostOption(), replacePendingOption(), yesOption(), ...optionsToAsk('quorum')],
  deprecatedFlags: { '--instead': '--replace-pending' },
  json,
  examples: [['dsys quorum replace n3 n4=10.0.0.4:7000 --url http://localhost:9101', 'a new machine for an old one']],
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

/** The nodes that there are to be, and those that are gone for good. */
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
      `${status.id} gave no answer: ${reasonOf(error)}. The change may go on`,
      'See dsys quorum status, and ask for the same again: a repeated change does no harm.',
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
      return 'another change is under way: see dsys quorum ring. Wait for it, or repeat the command with --replace-pending';
    case 'unavailable':
      return 'the node has left the store, or waits to join it: name another one with --url';
    case 'busy':
      return 'the node has too much to do: ask again later';
    default:
      return 'the change may go on: see dsys quorum status, and ask for the same again; a repeated change does no harm';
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
    throw usageError(`${showText(id)} is in the store already`, 'A new node needs an id that the store never had.');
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
 * The other nodes. Where a change is to keep one of these, or to let it in, they are those of the ring that is to follow: else the nodes that
 * join meanwhile would have to leave again.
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
  if (rest.length === 0) throw usageError('no node would be left', 'To end a store, stop its nodes.');
  return rest;
}
