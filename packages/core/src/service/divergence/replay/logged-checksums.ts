/**
 * Looks ahead in a member's log for the latest state check that has reports. A report need not be committed, because it
 * describes a check that its sender had already applied.
 */
import type { NodeId } from '@dsys/transport';
import type { LogView } from '../../../driver/storage/log-view.ts';
import { decodeSystemCommand, HEADER_BYTES, isEntry, PAYLOAD_KIND } from '../../../replicated/log-format.ts';
import { type Checksum, checksumIn, isReport, type SystemCommand } from '../../../replicated/registry.ts';
import { decodeCommand } from '../../../sessions/commands.ts';

export class LoggedChecksums {
  private readonly id: NodeId;
  /** The checksum of each member, by the index of the check. */
  private readonly reports = new Map<number, Map<NodeId, Checksum>>();
  private latestIndex = 0;
  private scannedIndex = 0;

  constructor(id: NodeId) {
    this.id = id;
  }

  /**
   * Returns the index of the latest check that this member or two others have reported, or 0. The report of one other
   * member is not enough, because that member may have diverged. Each entry is read at most once, newest first.
   */
  latestIn(log: LogView['log']): number {
    for (let at = log.lastIndex; at > Math.max(log.baseIndex, this.scannedIndex, this.latestIndex); at--) {
      const entry = log.at(at);
      const command = entry?.kind === 'command' ? systemCommandIn(entry.bytes) : null;
      if (command === null || !isReport(command) || checksumIn(command).standing === 'suspect') continue;
      const checksums = this.reports.get(command.index) ?? new Map<NodeId, Checksum>();
      checksums.set(command.id, checksumIn(command));
      this.reports.set(command.index, checksums);
      if (command.id === this.id || checksums.size >= 2) this.latestIndex = Math.max(this.latestIndex, command.index);
    }

    this.scannedIndex = log.lastIndex;
    return this.latestIndex;
  }

  /** Returns one checksum for each member that has reported this check. */
  checksumsAt(index: number): Checksum[] {
    return [...(this.reports.get(index)?.values() ?? [])];
  }
}

function systemCommandIn(entry: Uint8Array): SystemCommand | null {
  try {
    const command = isEntry(entry) ? decodeCommand(entry.subarray(HEADER_BYTES)) : null;
    if (command === 'malformed' || command?.type !== 'command') return null;
    return command.payload[0] === PAYLOAD_KIND.system ? decodeSystemCommand(command.payload) : null;
  } catch {
    return null; // The entry is from a newer release. `apply` reports that when it gets there.
  }
}
