import { InvariantViolation } from '@dsys/codec';

/**
 * Stops a node whose peer contradicts a decision, such as a leader that lacks a committed entry. Consensus rules this
 * out, unless members forget what they acknowledged: they started from an older copy of their directory, or their disks
 * lost synced writes. The message names the contradiction and the remedy.
 *
 * A Raft or Multi-Paxos node also stores a *safety mark*, because a restart could overwrite the last copy of acknowledged
 * writes. Every later start rejects with this error, until an operator recovers a new cluster from the storage, replaces
 * it, or calls `clearSafetyMark`. A running node logs the remedy, and reports the error as the `cause` of `NodeFailed`.
 *
 * It has the code of {@link InvariantViolation}, because the node must not continue after either.
 *
 * @example
 * ```ts
 * import { SafetyViolation } from '@dsys/core';
 *
 * declare const error: unknown;
 * if (error instanceof SafetyViolation) console.error('Keep all data directories.', error.message);
 * ```
 */
export class SafetyViolation extends InvariantViolation {
  protected static override readonly errorBrand: string = '@dsys/core SafetyViolation';
  override readonly name: string = 'SafetyViolation';
}

const REPLACE_DIR = '\nReplace DIR with its data directory.';

/**
 * Returns the error with which a node of a replicated log stops, or refuses to start. Its first line has the evidence,
 * and the others list the operator's choices.
 *
 * @param family - The protocol, by the name of its commands in the CLI.
 * @internal
 */
export const contradictedHistory = (family: string, id: string, evidence: string): SafetyViolation =>
  new SafetyViolation(
    [
      `${evidence}.`,
      'A member has lost acknowledged writes or votes, for example by starting from an older copy of its directory.',
      `${id} may have the last copy of those writes, so after this SafetyViolation it refuses to restart until you choose.${REPLACE_DIR}`,
      `(1) To keep its history, and lose the writes that only the others have, stop all members, and run: dsys ${family} recover-from-survivor DIR --into NEW_DIR --cluster NEW_NAME`,
      `(2) To discard its history, start ${id} on an empty directory, after you run: mv DIR DIR.old`,
      `(3) Only if a majority still has its history, stop every member that has the other one, move their directories aside, and run: dsys ${family} clear-mark DIR`,
      'If a majority was started from copies, choose (1) or (2).',
      'See "If a member stops with SafetyViolation" in the guide "Backups and recovery".',
    ].join('\n'),
  );

/** Puts a data directory into the commands of a `contradictedHistory` error. Any other error is returned unchanged. */
export function withDirectory<E>(error: E, directory: string | undefined): E {
  if (directory === undefined || !(error instanceof SafetyViolation)) return error;
  const [head, choices] = error.message.split(REPLACE_DIR);
  if (choices === undefined) return error;

  const word = /^[\w@%+=:,./-]+$/.test(directory) ? directory : `'${directory.replaceAll("'", "'\\''")}'`;
  const message = head + choices.replace(/\bDIR\b/g, () => word);
  // Node.js prints the stack, which repeats the message.
  return Object.assign(error, { stack: error.stack?.replace(error.message, () => message), message });
}

/** Splits an error's message into the evidence and the lines of the remedy, so that the remedy is printed only once. */
export function linesOf({ message }: SafetyViolation): {
  readonly evidence: string;
  readonly remedy: readonly string[];
} {
  const [evidence, ...remedy] = message.split('\n');
  return { evidence: evidence!, remedy };
}
