/**
 * Lets an operator request a rescue backup from a member without an admin API, which cannot be added without a restart.
 * While the data directory `DIR` is missing, the member looks for a folder `DIR.rescue`, and writes one backup into it.
 * Like the log, the file is readable only by the member's user.
 */
import { nodeModule } from '../../clients/runtime.ts';
import type { Clock } from '../../driver/time/clock.ts';
import { messageOf } from '../../replicated/errors.ts';
import { pause } from '../deadline.ts';
import type { Settings } from '../options.ts';
import type { ServiceNode } from '../protocol.ts';

interface Files {
  stat(path: string): Promise<{ isDirectory(): boolean }>;
  writeFile(path: string, bytes: AsyncIterable<Uint8Array>, options: object): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  rm(path: string, options: { readonly force: true }): Promise<void>;
}

/** The parts of a member that a rescue uses. */
interface RescueContext {
  readonly id: string;
  readonly node: Pick<ServiceNode, 'rescueBackup' | 'addDirectoryRemedy'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly settings: Pick<Settings, 'log'>;
  readonly missingDirectory: string | undefined;
}

const POLL_MS = 1_000;
const RETRY_MS = 10_000;

const folderOf = (directory: string): string => `${directory}.rescue`;

export class RescueFolder {
  private readonly context: RescueContext;
  private isWatching = false;

  constructor(context: RescueContext) {
    this.context = context;
    if (context.node.rescueBackup === undefined) return;

    context.node.addDirectoryRemedy?.(
      (directory) =>
        `Without an admin API, create the folder ${folderOf(directory)}, and this member writes its rescue backup there. Restore the backup with the highest index.`,
    );
  }

  /** Runs until the backup is written, the directory is back or the member stops. It never rejects. */
  async watch(): Promise<void> {
    const { id, node, clock, signal, settings } = this.context;
    if (this.isWatching || node.rescueBackup === undefined) return;

    this.isWatching = true;
    while (this.context.missingDirectory !== undefined && !signal.aborted) {
      try {
        if (await this.saveIfRequested(folderOf(this.context.missingDirectory))) break;
        await pause(clock, POLL_MS, signal);
      } catch (error) {
        settings.log('error', 'the rescue backup could not be written; retrying', {
          node: id,
          error: messageOf(error),
        });
        await pause(clock, RETRY_MS, signal);
      }
    }
    this.isWatching = false;
  }

  private async saveIfRequested(folder: string): Promise<boolean> {
    const { id, node, signal, settings } = this.context;
    const files = nodeModule<{ promises: Files }>('node:fs').promises;
    const found = await files.stat(folder).catch(() => null);
    if (!found?.isDirectory()) return false;

    const backup = await node.rescueBackup!({ signal });
    if (backup.outcome === 'unknown') return false;
    if (backup.outcome === 'no-state') throw new Error(backup.message);

    const file = `${folder}/index-${backup.index}.backup`;
    const draft = `${file}.tmp`;
    await files.rm(draft, { force: true });
    await files.writeFile(draft, backup.bytes, { flag: 'wx', mode: 0o600, flush: true });
    await files.rename(draft, file);
    settings.log('warn', 'wrote a rescue backup', { node: id, file, index: backup.index });
    return true;
  }
}
