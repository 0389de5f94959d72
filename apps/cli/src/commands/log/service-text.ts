import type { Release } from '@dsys/raft/service';
import { showText } from '../../shared/key.ts';
import type { NodeStatus } from './family.ts';

type Nodes = readonly (Pick<NodeStatus, 'id' | 'service'> & { readonly appliedIndex: number })[];

/** Returns the lines that follow the status table of a service: its format level and release, and what holds them back. */
export const serviceText = (nodes: Nodes): string => formatLevelText(nodes) + releaseText(nodes);

/** Lists the versions of a release. */
export const versionsText = ({ stateVersion, commands }: Release): string =>
  showText(
    [`state version ${stateVersion}`, ...Object.entries(commands).map(([name, version]) => `${name} v${version}`)].join(
      ', ',
    ),
    2_000,
  );

function releaseText(nodes: Nodes): string {
  const [latest] = nodes.filter(({ service }) => service?.release).sort((a, b) => b.appliedIndex - a.appliedIndex);
  if (latest === undefined) return '';
  const { active, pending, activation, waitingFor } = latest.service!.release!;
  const lines = [`active release: ${versionsText(active)}`];
  if (pending !== null) lines.push(`pending release (${showText(activation)} activation): ${versionsText(pending)}`);
  for (const { id, reason } of waitingFor) lines.push(`activation held back: ${showText(id)} ${showText(reason, 300)}`);
  return lines.map((line) => `  ${line}\n`).join('');
}

function formatLevelText(nodes: Nodes): string {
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
