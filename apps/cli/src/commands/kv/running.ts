/** The log and the life cycle of a server. A closed output pipe does not stop a server; only a signal does. */
import type { KvMember, KvOptions } from '@dsys/kv';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { escapeJson, showText } from '../../shared/key.ts';

export type Log = Extract<KvOptions['log'], (...args: never[]) => unknown>;
type Level = Parameters<Log>[0];

/** Writes the lines of these levels to stderr, as text or as JSON. */
export const logOf =
  ({ io }: Context, levels: readonly Level[], json: boolean): Log =>
  (level, message, fields) => {
    if (!levels.includes(level)) return;
    const time = new Date().toISOString();
    const line = json
      ? JSON.stringify({ ...fields, time, level, message })
      : `${time} ${level} ${showText(message, 2000)} ${JSON.stringify(fields)}`;
    io.stderr.write(`${escapeJson(line)}\n`);
  };

/** The remedy of a `SafetyViolation` ends with a recovered folder. This adds the store's own steps. */
export const recoveryHintOf = (error: unknown): string | undefined =>
  (error as Error | undefined)?.name === 'SafetyViolation'
    ? 'After (1), start the new folder with dsys kv serve, and add each other member with dsys kv add.'
    : undefined;

/** Resolves with the exit code after a signal, or when the member fails or is removed. */
export function untilStopped(context: Context, member: KvMember): Promise<number> {
  const { signal } = context.io;
  return new Promise((resolve) => {
    if (signal.aborted) resolve(EXIT.ok);
    signal.addEventListener('abort', () => resolve(EXIT.ok), { once: true });
    member.on('closed', ({ reason, error }) => {
      if (reason === 'failed') {
        context.printError({
          message: `${member.id} has failed: ${error?.message}`,
          hint: recoveryHintOf(error?.cause),
        });
      }
      resolve(reason === 'failed' ? EXIT.finding : EXIT.ok);
    });
  });
}
