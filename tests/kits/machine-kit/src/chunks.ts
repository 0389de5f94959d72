/** Helpers for chunked byte streams. */

/** These bytes in chunks of this size. */
export async function* inChunks(bytes: Uint8Array, size = 7): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

/** A node that can produce its part of a backup. */
interface BackedUp {
  backup(): Promise<{ readonly outcome: string; readonly bytes?: AsyncIterable<Uint8Array> }>;
}

/** Concatenates the nodes' backup parts. Throws if a backup fails. */
export async function backupOf(nodes: readonly BackedUp[]): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for (const node of nodes) {
    const { outcome, bytes } = await node.backup();
    if (outcome !== 'backed-up' || bytes === undefined) throw new Error(`a node answered ${outcome} to backup()`);
    for await (const chunk of bytes) chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
