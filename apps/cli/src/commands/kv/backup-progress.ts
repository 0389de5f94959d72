import type { BackupProgress } from '@dsys/kv';
import type { Context } from '../../shared/context.ts';
import { type Progress, startProgress } from '../../shared/progress.ts';

/** Runs a restore or an export, with one progress bar per phase. Later reports are ignored. */
export async function withBackupProgress<T>(
  context: Context,
  run: (onProgress: (progress: BackupProgress) => void) => Promise<T>,
): Promise<T> {
  let current: { readonly phase: string; readonly bar: Progress } | undefined;
  let isOver = false;
  try {
    return await run(({ phase, bytes, totalBytes }) => {
      if (isOver) return;
      if (current?.phase !== phase) {
        current?.bar.stop();
        current = { phase, bar: startProgress(context.io, { name: phase, unit: 'bytes', totalBytes }) };
      }
      current.bar.update(bytes, bytes);
    });
  } finally {
    isOver = true;
    current?.bar.stop();
  }
}
