/**
 * A small file next to a log, for data that may be lost. It is never synced, and has no checksum, so after a power failure
 * any part of it may be old or torn. A completed write survives the end of the process. Make one call at a time.
 *
 * @internal
 */
export interface SideFile {
  /** Returns the whole file, which is empty at first. */
  read(): Promise<Uint8Array>;
  /** Writes at a byte offset, and fills any gap with zeros. It returns no promise if the write is already complete. */
  write(bytes: Uint8Array, offset: number): Promise<void> | undefined;
  close(): Promise<void> | undefined;
}
