import { joinBytes } from '@dsys/codec';

/** Reads a whole HTTP body. Returns null if it exceeds `maxBytes` bytes; the connection cannot be reused after that. */
export async function readAtMost(chunks: AsyncIterable<Uint8Array>, maxBytes: number): Promise<Uint8Array | null> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    length += chunk.length;
    if (length > maxBytes) return null;
    parts.push(chunk);
  }
  if (parts.length === 1) return parts[0]!;
  return joinBytes(parts);
}
