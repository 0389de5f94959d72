/** A scene's client requests, and descriptions of the responses. */
import type { ProtocolTypes } from '@dsys/core';
import type { HistoryEvent } from '@dsys/sim';
import type { Stage } from './scene.ts';

/** The requests and answers from one stage to a later one. */
export const historySince = <V extends ProtocolTypes>(before: Stage<V>, after: Stage<V>): HistoryEvent[] =>
  after.world.history().slice(before.world.history().length);

/** The answers from one stage to a later one, as clauses. */
export function clientResponses<V extends ProtocolTypes>(before: Stage<V>, after: Stage<V>): string[] {
  const events = historySince(before, after);
  const clauses = events.flatMap(({ type, value }) => {
    if (type === 'ok') return [`the client receives: ${String(value)}`];
    return type === 'fail' ? [`the client’s request fails: ${String(value ?? 'it was not applied')}`] : [];
  });
  const unanswered = events.filter(({ type }) => type === 'info').length;
  if (unanswered === 1) clauses.push('the client gets no response, so the outcome is unknown');
  if (unanswered > 1) clauses.push('the clients get no response, so the outcomes are unknown');
  return clauses;
}

/** How many requests of this kind were made. */
export const askedCount = <V extends ProtocolTypes>({ world }: Stage<V>, kind: string): number =>
  world.history().filter(({ type, f }) => type === 'invoke' && f === kind).length;

/** The next letter that no client has proposed. */
export function nextLetter<V extends ProtocolTypes>(stage: Stage<V>): string {
  const count = askedCount(stage, 'propose');
  return String.fromCharCode(97 + (count % 26)) + (count < 26 ? '' : Math.floor(count / 26));
}
