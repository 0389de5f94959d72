/** Online backup. The file is a Raft backup, whose snapshot holds the store. */
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { Embedded } from '../embedded.ts';

/** The chunks of a backup file. Read them once, to the end or until `break`, which releases the snapshot. */
export interface KvBackup extends AsyncIterable<Uint8Array> {
  /** Size of the file, in bytes. */
  readonly byteLength: number;
}

const RETRY_MS = 50;

export async function backUp({ service, replica, clock }: Embedded, deadline: shared.Deadline): Promise<KvBackup> {
  for (;;) {
    await replica.adminBarrier(deadline);
    const result = await shared.withSignal(clock, deadline, (signal) =>
      service.node.backup({ signal }).catch((error: unknown) => {
        if (signal.aborted || replica.signal.aborted) return null;
        throw error;
      }),
    );
    if (result?.outcome === 'backed-up') {
      return { byteLength: result.byteLength, [Symbol.asyncIterator]: () => result.bytes[Symbol.asyncIterator]() };
    }
    if (result?.outcome === 'no-snapshot') {
      throw new NotApplied(
        'rejected',
        `"${service.id}" cannot write a snapshot, because its disk is full or failing. Back up another member.`,
      );
    }
    await shared.pause(clock, RETRY_MS, deadline.signal);
  }
}
