import type { Context } from './context.ts';
import { showAddress, showText } from './key.ts';
import { count, table } from './table.ts';

/** A member of a log, as its leader lists it. */
interface Member {
  readonly id: string;
  readonly address: string;
  readonly incarnation: number;
}

/** The leader's view of its cluster. */
interface Leader {
  readonly cluster: string;
  readonly leader: string;
  readonly followers: readonly { readonly id: string; readonly matchIndex: number; readonly silentMs: number }[];
  readonly lastIndex: number;
}

/** Lists members with their roles, and how far each is behind. */
export function membersTable(
  context: Context,
  members: readonly (readonly [member: Member, role: string])[],
  { cluster, leader, followers, lastIndex }: Leader,
): string {
  const rows = members.map(([{ id, address, incarnation }, role]) => {
    const known = followers.find((follower) => follower.id === id);
    const behind = id === leader ? 'leader' : known === undefined ? '–' : count(lastIndex - known.matchIndex);
    const silent = known === undefined ? '' : known.silentMs < SILENT_MS ? 'yes' : `NO, for ${seconds(known.silentMs)}`;
    return [showText(id), role, showAddress(address, 100), `${incarnation}`, behind, id === leader ? 'yes' : silent];
  });

  const columns = [
    { title: 'node' },
    { title: '' },
    { title: 'address' },
    { title: 'disk', align: 'right' },
    { title: 'behind', align: 'right' },
    { title: 'reachable' },
  ] as const;
  return `cluster ${showText(cluster)}, led by ${showText(leader)}\n\n${table(context, columns, rows)}`;
}

/** Longer than any reasonable election timeout within one data centre. */
export const SILENT_MS = 5000;
const seconds = (ms: number): string => `${count(Math.round(ms / 1000))} s`;
