/** Captions: one idea per event, short enough to read while the run plays. `narration.ts` has the full narration. */
import type { ProtocolTypes } from '@dsys/core';
import { describeInvariant, type HistoryEvent } from '@dsys/sim';
import { counted } from '../kit/format.ts';
import type { Act } from './acts.ts';
import { historySince } from './clients.ts';
import { what } from './narration.ts';
import type { Scene, Stage } from './scene.ts';

const MAX_CAPTION_WORDS = 15;

export interface Brief<V extends ProtocolTypes> {
  /** The event's most important effect on the protocol, as a sentence, or null if it has none. */
  headline(before: Stage<V>, after: Stage<V>, act: Act): string | null;
  /** A message's label in the picture. Default: the scene's label. */
  label?(message: V['message']): string;
}

const wordCount = (text: string): number => text.trim().split(/\s+/).length;

export const briefLabelOf = <V extends ProtocolTypes>(scene: Scene<V>, message: V['message']): string =>
  scene.brief?.label?.(message) ?? scene.label(message);

/** The caption of one event, or undefined for a scene that shows its full narration. */
export function captionOf<V extends ProtocolTypes>(
  scene: Scene<V>,
  before: Stage<V>,
  act: Act,
  after: Stage<V>,
): string | undefined {
  if (scene.brief === undefined) return undefined;
  const broken = after.world.violation();
  if (broken !== null) return `The invariant “${describeInvariant(broken.invariant)}” is violated.`;
  const event = what({ ...scene, label: (message) => briefLabelOf(scene, message) }, before, act);
  const headline = scene.brief.headline(before, after, act);
  const responses = historySince(before, after);

  // The picture shows the protocol's progress, but not that a request was unsuccessful. So that takes precedence.
  const failure = failureIn(responses);
  const failures = failure === null ? [] : [`${headline ?? event} ${failure}`, failure];
  const candidates = [...failures, headline, successIn(responses), event];
  return candidates.find((text) => text !== null && wordCount(text) <= MAX_CAPTION_WORDS) ?? summaryOf(act);
}

function successIn(events: readonly HistoryEvent[]): string | null {
  const response = events.findLast(({ type }) => type === 'ok');
  return response === undefined ? null : `The client receives: ${String(response.value ?? 'success')}.`;
}

function failureIn(events: readonly HistoryEvent[]): string | null {
  const response = events.findLast(({ type }) => type === 'fail' || type === 'info');
  if (response === undefined) return null;
  if (response.type === 'info') return 'The client’s outcome is unknown.';
  return `The request fails: ${String(response.value ?? 'it was not applied')}.`;
}

/** For events whose description is too long, such as a cut of many links. */
function summaryOf(act: Act): string {
  if (act.type === 'sever') return `${counted(act.links.length, 'link is', 'links are')} cut.`;
  if (act.type === 'rot') return `A record on the disk of ${act.node} is corrupted.`;
  if (act.type === 'ask') return `A client sends a request to ${act.node}.`;
  if ('frame' in act) return `A message from ${act.frame.split(':')[0]!.replace('>', ' to ')} ${OUTCOMES[act.type]}.`;
  return 'node' in act ? `${act.node} ${act.type === 'restart' ? 'restarts' : 'crashes'}.` : 'The network changes.';
}

const OUTCOMES = {
  deliver: 'arrives',
  repeat: 'arrives, and a duplicate is still in flight',
  drop: 'is lost',
  garble: 'is altered in transit',
  hold: 'is delayed',
  release: 'is no longer delayed',
} as const;
