/**
 * Pending client operations and the history. An operation is pending until its node responds or crashes. The history is
 * a linked list, so forks share their common prefix.
 */
import type { Ref, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { HistoryEvent } from '../checking/history.ts';

/** A pending client operation. */
export interface PendingOperation {
  readonly node: NodeId;
  readonly client: number;
  readonly op: unknown;
}

interface Line {
  readonly event: HistoryEvent;
  readonly before: Line | null;
}

/** Builds a history event from an operation's description. */
export function lineOf(
  { f, key }: { readonly f: string; readonly key?: string },
  { process, type, value, time }: Pick<HistoryEvent, 'process' | 'type' | 'value' | 'time'>,
): HistoryEvent {
  return key === undefined ? { process, type, f, value, time: time! } : { process, type, f, key, value, time: time! };
}

/** Tracks pending operations and records the history. */
export class OperationLog {
  private readonly keepsHistory: boolean;
  private last: Line | null = null;
  /** By `node/ref`. */
  private open: Map<string, PendingOperation> = new Map();

  constructor(keepsHistory: boolean) {
    this.keepsHistory = keepsHistory;
  }

  ask(ref: Ref, asked: PendingOperation): void {
    this.open.set(`${asked.node}/${ref}`, asked);
  }

  /** Removes and returns a pending operation, or returns undefined if there is none. */
  answer(node: NodeId, ref: Ref): PendingOperation | undefined {
    const name = `${node}/${ref}`;
    const asked = this.open.get(name);
    this.open.delete(name);
    return asked;
  }

  /** Removes and returns all pending operations of a crashed node. Their outcome is unknown. */
  giveUp(node: NodeId): PendingOperation[] {
    const lost: PendingOperation[] = [];
    for (const [name, asked] of this.open) {
      if (asked.node !== node) continue;
      this.open.delete(name);
      lost.push(asked);
    }
    return lost;
  }

  write(event: HistoryEvent): void {
    if (this.keepsHistory) this.last = { event, before: this.last };
  }

  /** Returns the events in chronological order. */
  history(): HistoryEvent[] {
    const events: HistoryEvent[] = [];
    for (let line = this.last; line !== null; line = line.before) events.push(line.event);
    return events.reverse();
  }

  clone(): OperationLog {
    const copy = new OperationLog(this.keepsHistory);
    copy.last = this.last;
    copy.open = new Map(this.open);
    return copy;
  }

  /** Covers only the pending operations, because the past history does not affect the future. */
  fingerprint(rename: Rename): string {
    const waiting = [...this.open].map(([name, { node, client, op }]) => {
      const ref = name.slice(node.length);
      return `${rename(node)}${ref} ${client} ${JSON.stringify(op)}`;
    });
    return waiting.sort().join();
  }
}
