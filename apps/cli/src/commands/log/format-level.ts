import { showText } from '../../shared/key.js';
import type { NodeStatus } from './family.js';

/** Returns the lines that follow the status table of a service: its format level, and what holds the next one back. */
export function formatLevelText(nodes: readonly Pick<NodeStatus, 'id' | 'service'>[]): string {
  const levels = nodes.flatMap(({ id, service }) => (service === undefined ? [] : [{ id, ...service.formatLevel }]));
  if (levels.length === 0) return '';
  const active = Math.max(...levels.map((level) => level.active));
  // A member's own option is a more precise reason than the leader's view of it, so it comes last.
  const reasons = new Map([
    ...levels.flatMap(({ waitingFor }) => waitingFor.map(({ id, reason }) => [id, reason] as const)),
    ...levels
      .filter(({ max, supported }) => max === active && max < supported)
      .map(({ id, max }) => [id, `sets maxFormatLevel to ${max}`] as const),
  ]);
  const held = Array.from(reasons, ([id, reason]) => `${showText(id)} ${showText(reason, 100)}`).join('; ');
  return `\n  format level ${active}${held === '' ? '' : `, held back: ${held}`}\n`;
}
