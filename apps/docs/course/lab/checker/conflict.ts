import type { Step } from '../model.ts';
import type { NodeEvent } from './protocol.ts';

/** Finds the earlier of the two events that contradict each other, in a run with two leaders or two commands. */
export class ConflictFinder {
  /** The position of that event among the steps, once a later one has contradicted it. */
  earlier: number | null = null;
  private readonly claims = new Map<string, { readonly value: string; readonly position: number }>();

  observe(node: string, event: NodeEvent, position: number): void {
    if (event.type === 'apply') this.claim(`index ${event.index}`, event.name, position);
    if (event.type === 'status' && event.role === 'leader') this.claim(`term ${event.term}`, node, position);
  }

  private claim(subject: string, value: string, position: number): void {
    const first = this.claims.get(subject);
    if (first === undefined) this.claims.set(subject, { value, position });
    else if (first.value !== value) this.earlier ??= first.position;
  }
}

/** Returns a sentence that leads the reader to the earlier event, with a leading space, or '' if it is not shown. */
export function conflictText(steps: readonly Step[], position: number): string {
  const step = steps[position];
  const state = step?.nodes.find(({ id }) => id === step.node);
  if (state === undefined) return '';
  return ` The first happened in event ${position}, with ${state.id} as ${state.role} in term ${state.term}.`;
}
