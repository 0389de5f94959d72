/**
 * An operator's choice of the *donor*, the member whose state all others must have.
 *
 *     startRepair ──► the donor confirms ──► each other member confirms ──► complete
 *
 * A member confirms once a snapshot of the chosen state is on its disk. No member copies that state before the donor has
 * confirmed, so no crash can change it. The repair is cancelled on request, or if the donor loses its disk or is removed.
 */
import * as f from '@dsys/codec/schema';
import type { NodeId } from '@dsys/transport';
import type { Registry } from './registry.ts';
import { NAME } from './wire-format.ts';

/** The format level from which an operator can choose a state, and reports mark copies. */
export const REPAIR_LEVEL = 6;

export interface ChosenRepair {
  readonly from: NodeId;
  /** The log index of `startRepair`, which identifies the repair. */
  readonly index: number;
  /** The state check on which the operator based the choice. */
  readonly checkIndex: number;
  /** The members that have not confirmed. It is empty once the repair is complete. */
  readonly waitingFor: readonly NodeId[];
}

export type RepairCommand =
  | { readonly type: 'startRepair'; readonly from: NodeId; readonly checkIndex: number }
  | { readonly type: 'confirmRepair'; readonly id: NodeId; readonly repairIndex: number }
  | { readonly type: 'cancelRepair'; readonly repairIndex: number };

export const CHOSEN_REPAIR: f.Plain<ChosenRepair> = f.struct<ChosenRepair>({
  from: NAME,
  index: f.varint,
  checkIndex: f.varint,
  waitingFor: f.list(NAME, { maxCount: 2 ** 20, minItemBytes: 1 }),
});

export const isRepairCommand = (command: { readonly type: string }): command is RepairCommand =>
  ['startRepair', 'confirmRepair', 'cancelRepair'].includes(command.type);

/** Returns the repair that is in progress, or null. */
export const openRepair = ({ repair }: Registry): ChosenRepair | null =>
  repair !== null && repair.waitingFor.length > 0 ? repair : null;

/** Returns the repair that waits for this member, or null. */
export const repairAwaiting = ({ repair }: Registry, id: NodeId): ChosenRepair | null =>
  repair?.waitingFor.includes(id) ? repair : null;

export const isDonorReady = ({ from, waitingFor }: Pick<ChosenRepair, 'from' | 'waitingFor'>): boolean =>
  !waitingFor.includes(from);

export function applyRepairCommand(registry: Registry, command: RepairCommand, index: number): Registry {
  const repair = openRepair(registry);
  if (command.type === 'startRepair') {
    const { from, checkIndex } = command;
    const waitingFor = [...disksOf(registry).keys()];
    if (repair !== null || !waitingFor.includes(from)) return registry;
    return { ...registry, repair: { from, index, checkIndex, waitingFor } };
  }
  if (repair?.index !== command.repairIndex) return registry;
  if (command.type === 'cancelRepair') return { ...registry, repair: null };
  return { ...registry, repair: { ...repair, waitingFor: repair.waitingFor.filter((id) => id !== command.id) } };
}

/**
 * Adjusts a repair to the entry at `index`. It also waits for a new disk, which may have been filled by a wrong member. Its
 * end is a state check, which discards the reports of replaced states, and shows the copies that all voters agree.
 */
export function settleRepair(before: Registry, after: Registry, index: number): Registry {
  if (openRepair(before) === null) return after;
  const [oldDisks, disks] = [disksOf(before), disksOf(after)];
  const hasChangedDisk = (id: NodeId): boolean => disks.get(id) !== oldDisks.get(id);
  const waitingFor = [...disks.keys()].filter((id) => repairAwaiting(after, id) !== null || hasChangedDisk(id));
  const repair = after.repair === null || hasChangedDisk(after.repair.from) ? null : { ...after.repair, waitingFor };
  const settled = { ...after, repair };
  return openRepair(settled) === null ? { ...settled, checkIndex: index, checksums: [] } : settled;
}

const disksOf = ({ members }: Registry): Map<NodeId, string> =>
  new Map(members.filter(({ diskId }) => diskId !== '').map(({ id, diskId }) => [id, diskId]));
