/** A `SideFile` on disk. Its calls run on the I/O threads, so a hung disk does not block the event loop. */
import { constants } from 'node:fs';
import type { SideFile } from '../side-file.ts';
import { type CallRunner, perform } from './file-call.ts';
import { NodeFile } from './node-files.ts';

/** The first call opens or creates the file. If that fails, the next call tries again. */
export function sideFileAt(path: string, runner: CallRunner): SideFile {
  let file: NodeFile | undefined;

  async function opened(): Promise<NodeFile> {
    const args = [path, constants.O_RDWR | constants.O_CREAT, 0o600];
    file ??= new NodeFile(runner, await perform<number>(runner, { name: 'open', args }), false);
    return file;
  }

  return {
    async read() {
      const source = await opened();
      const bytes = new Uint8Array(await source.size());
      return bytes.subarray(0, await source.read(bytes, 0));
    },
    write: async (bytes, offset) => (file ?? (await opened())).write(bytes, offset),
    close: () => file?.close(),
  };
}
