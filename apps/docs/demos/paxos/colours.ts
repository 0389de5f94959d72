/** Colours nodes and messages by the value that they hold or carry. */
import type { PaxosTypes } from '@dsys/paxos';
import type { Scene } from '../player/scene.ts';
import { textOf } from './labels.ts';
import { stateIn } from './narration.ts';

/** A link can propose any word, so only the two known values become part of a CSS name. */
export function colourOfValue(value: Uint8Array | null | undefined): string {
  const text = value === null || value === undefined ? '' : textOf(value);
  return text === 'red' || text === 'blue' ? `var(--paxos-${text})` : 'var(--node-9)';
}

export const colours: NonNullable<Scene<PaxosTypes>['colours']> = {
  node(node) {
    if (!node.isUp) return colourOfValue(null);
    const { saved, attempt, own } = stateIn(node);
    return colourOfValue(saved.chosen ?? saved.vote?.value ?? attempt?.value ?? own);
  },
  message(message) {
    if (message.type === 'promise') return colourOfValue(message.vote?.value);
    return colourOfValue('value' in message ? message.value : null);
  },
};
