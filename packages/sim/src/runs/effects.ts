/**
 * A run's actions determine what its nodes receive, but not what they do. After a change to the code, every action can
 * still apply while a node gives another answer, or sends a frame that no action delivers. So a recording also stores a
 * digest of its effects, which a replay compares with its own.
 *
 * It covers only what is visible outside a node. A renamed field or a new invariant leaves it unchanged.
 *
 * Saved runs contain the digest, so a change to what it covers needs a new `RUN_VERSION`.
 */
import type { NodeId } from '@dsys/transport';
import type { MemoryDisk } from '@dsys/wal';
import type { HistoryEvent } from '../checking/history.ts';
import { Digest } from './digest.ts';

/** The parts of a node whose final state the digest covers. */
export interface FinalNode {
  readonly state: string;
  /** A replay moves the clock forward if a timer is not due at its recorded time, which shows here. */
  readonly offsetUs: number;
  readonly disk: MemoryDisk;
}

/** Hashes the frames, events and client history of a run with their times, and then the final disks and clocks. */
export class EffectsDigest {
  private readonly digest = new Digest();

  sent(nowUs: number, from: NodeId, to: NodeId, bytes: Uint8Array): void {
    this.digest.string(`${nowUs} ${from}>${to}`);
    this.digest.bytes(bytes);
  }

  /** Adds a core's event or a service's note. Its details are left out, because they may contain a stack trace. */
  emitted(nowUs: number, node: NodeId, type: string): void {
    this.digest.string(`${nowUs} ${node} ${type}`);
  }

  recorded({ process, type, time, value }: HistoryEvent): void {
    this.digest.string(`${process} ${type} ${time} ${textOf(value)}`);
  }

  /** Returns the digest of a run that ends with these nodes, as 16 hexadecimal digits. */
  text(nodes: Iterable<FinalNode>): string {
    const digest = this.digest.clone();
    for (const { state, offsetUs, disk } of nodes) {
      digest.string(`${state} ${offsetUs}`);
      for (const { bytes } of disk.inspect()) digest.bytes(bytes);
    }
    return digest.text();
  }
}

/** A response need not be JSON. A cyclic one is left out. */
function textOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value, (_key, part: unknown) => {
      if (typeof part === 'bigint') return `${part}n`;
      return part instanceof Map || part instanceof Set ? [...part] : part;
    });
  } catch {
    return undefined;
  }
}
