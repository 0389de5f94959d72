/** The last event, in one sentence. */
import type { ProtocolTypes } from '@dsys/core';
import { describeInvariant, type Frame } from '@dsys/sim';
import { plural } from '../kit/format.ts';
import { type Act, cutSentence, listed } from './acts.ts';
import { askTitle } from './ask.ts';
import { restartedAs } from './restarts.ts';
import type { Scene, Stage } from './scene.ts';

/** The narration of one step. An invariant violation takes precedence. */
export function sentence<V extends ProtocolTypes>(
  scene: Scene<V>,
  before: Stage<V>,
  action: Act,
  after: Stage<V>,
): string {
  const broken = after.world.violation();
  if (broken !== null) return `Violated: ${describeInvariant(broken.invariant)}. ${broken.detail}`;
  return `${what(scene, before, action)}${consequence(scene, before, after, action)}`;
}

/** The action itself, without its effects. */
export function what<V extends ProtocolTypes>(scene: Scene<V>, before: Stage<V>, action: Act): string {
  switch (action.type) {
    case 'deliver':
    case 'repeat':
    case 'drop': {
      const frame = before.world.network.get(action.frame)!;
      const subject = `“${labelOf(scene, before, frame)}” from ${frame.from}`;
      if (action.type === 'drop') return `${subject} to ${frame.to} is lost.`;
      return `${frame.to} gets ${subject}${action.type === 'repeat' ? ', and a duplicate is still in flight' : ''}.`;
    }
    case 'garble':
      return `The message from ${action.frame.split(':')[0]!.replace('>', ' to ')} is altered in transit.`;
    case 'flushed':
      return `The writes of ${action.node} are flushed to disk.`;
    case 'applied':
      return `The state machine of ${action.node} has applied its pending entries.`;
    case 'snapshot':
      return `${action.node} is done with a part of a snapshot.`;
    case 'timeout':
      return `The timer of ${action.node} has run out.`;
    case 'crash': {
      const { survivors } = action;
      const { inFlight } = before.world.nodes.get(action.node)!.disk;
      if (inFlight === 0) return `${action.node} crashes.`;
      if (survivors === 0) return `${action.node} crashes and loses its unflushed writes.`;
      if (survivors === inFlight) return `${action.node} crashes just after its pending flush reached the disk.`;
      return `${action.node} crashes after ${survivors} of its ${inFlight} pending records reached the disk.`;
    }
    case 'restart':
      return `${action.node} restarts${restartedAs(scene, before, action)}, and recovers its state from disk.`;
    case 'wipe':
      return `${action.node} restarts with an empty disk.`;
    case 'rot':
      return `A record on the disk of ${action.node} is corrupted, so it and all later records are lost. The node detects this when it starts.`;
    case 'ask': {
      const asks = scene.asks(before);
      const title = (asks.length > 1 ? askTitle(asks, action.op) : null) ?? scene.askTitle?.(action.op) ?? null;
      return `A client asks ${action.node}${title === null ? '' : `: ${title}`}.`;
    }
    case 'sever':
      return cutSentence(action.links);
    case 'healAll':
      return 'All links are healed, so messages in flight can arrive.';
    case 'hold':
    case 'release': {
      const frame = before.world.network.get(action.frame)!;
      const subject = `“${labelOf(scene, before, frame)}” from ${frame.from} to ${frame.to}`;
      return action.type === 'hold' ? `${subject} is delayed.` : `${subject} is no longer delayed.`;
    }
    case 'cut':
      return `Nothing gets from ${action.from} to ${action.to} any more.`;
    case 'heal':
      return `${action.from} reaches ${action.to} again.`;
    default:
      return `${action.node}: ${action.type}.`;
  }
}

/**
 * Describes an action's effects (role changes, writes, messages), with a leading space. `act` is null for a span of
 * events, in which case only the main effects are reported.
 */
export function consequence<V extends ProtocolTypes>(
  scene: Scene<V>,
  before: Stage<V>,
  after: Stage<V>,
  act: Act | null,
): string {
  const clauses: string[] = [];
  for (const [id, node] of after.world.nodes) {
    const old = before.world.nodes.get(id)!;
    if (!node.isUp || !old.isUp) continue;
    const [was, is] = [scene.look(old), scene.look(node)];
    if (was.role !== is.role) clauses.push(`${id} is now ${is.role}`);
    if (old.flush === null && node.flush !== null) clauses.push(`${id} writes to its disk`);
  }
  clauses.push(...(scene.changes?.(before, after, act) ?? []));
  const known = new Set(before.world.network.inOrder().map(({ id }) => id));
  const sent = after.world.network.inOrder().filter(({ id }) => !known.has(id));
  const kinds = [...new Set(sent.map((frame) => `“${labelOf(scene, after, frame)}”`))];
  if (sent.length > 0)
    clauses.push(
      `${listed(kinds)} ${plural(kinds.length, 'goes', 'go')} to ${listed([...new Set(sent.map(({ to }) => to))])}`,
    );
  const [first = ''] = clauses;
  // Node names stay lowercase.
  const isNamed = [...after.world.nodes.keys()].some((id) => first.startsWith(`${id} `));
  return clauses.length === 0 ? '' : ` ${isNamed ? clauses.join('; ') : capital(clauses.join('; '))}.`;
}

/** A frame's message in a word or two. */
export function labelOf<V extends ProtocolTypes>(scene: Scene<V>, { variant }: Stage<V>, frame: Frame): string {
  return scene.label(variant.system.protocol.decodeMessage(frame.bytes));
}

const capital = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);
