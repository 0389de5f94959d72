/**
 * Names the call in which a member keeps dying; see `replicated/poison-call.ts`.
 *
 * A process that hangs or runs out of heap cannot report anything. So a starting member writes a note before each call,
 * and clears it afterwards. The next start reports a note that remains. Any kill can leave one, so a call is blamed only
 * after two starts have ended in it. The notes end with `finish`, so they cost nothing once the member has caught up.
 *
 * Guarantee: a note only causes log messages. It never changes which calls run, or prevents a start.
 */
import type { Log } from '../../driver/telemetry/hooks.ts';
import { type CallIdentity, type CallTracker, describeCall, poisonRemedy } from '../../replicated/poison-call.ts';

/** One line of text that outlives the process. Its methods are synchronous, and never throw. */
export interface NoteFile {
  /** Returns an empty string if there is no note. */
  read(): string;
  write(line: string): void;
  close(): void;
  remove(): void;
}

interface Note {
  readonly version: typeof VERSION;
  readonly call: CallIdentity;
  /** The number of starts that have ended in the call. */
  readonly starts: number;
}

const VERSION = 1;
const STARTS_TO_BLAME = 2;
const RESOURCES = 'more time before the supervisor kills the process, or a larger heap (--max-old-space-size)';

export class PoisonDetector implements CallTracker {
  isActive = true;
  private readonly file: NoteFile;
  private readonly node: string;
  private readonly log: Log;
  /** The note of an earlier start, until its call has ended in this one. */
  private suspect: Note | null;
  private isRunningSuspect = false;

  /** Reports the note at once, so that an asynchronous logger can write it before the call blocks the process again. */
  constructor(file: NoteFile, node: string, log: Log) {
    this.file = file;
    this.node = node;
    this.log = log;
    this.suspect = parseNote(file.read());
    if (this.suspect !== null) this.report(this.suspect);
  }

  begin(call: CallIdentity): void {
    const { suspect } = this;
    this.isRunningSuspect = suspect?.call.index === call.index && suspect.call.subject === call.subject;
    const starts = this.isRunningSuspect ? suspect!.starts + 1 : 1;
    this.file.write(JSON.stringify({ version: VERSION, call, starts } satisfies Note));
  }

  end(): void {
    if (this.isRunningSuspect) {
      this.log('info', 'the interrupted call has ended', { node: this.node, index: this.suspect!.call.index });
      this.suspect = null;
    }

    // A start that ends before it reaches the suspect must not erase the evidence.
    this.file.write(this.suspect === null ? '' : JSON.stringify(this.suspect));
  }

  /** Call it once the member has caught up. A suspect that has not run is then part of a snapshot. */
  finish(): void {
    this.suspect = null;
    this.close();
  }

  /** Call it when the member stops. */
  close(): void {
    if (!this.isActive) return;
    this.isActive = false;
    this.file.close();
    if (this.suspect === null) this.file.remove();
  }

  private report({ call, starts }: Note): void {
    const fields = { node: this.node, index: call.index };
    if (starts < STARTS_TO_BLAME) {
      const message = `An earlier start ended while it was running ${describeCall(call)}. That may be a coincidence. If this start hangs or crashes too, restart the member for a diagnosis.`;
      this.log('warn', message, { ...fields, code: 'interrupted-call' });
    } else {
      const problem = `${starts} starts have ended in ${describeCall(call)}. Unless it has been corrected, it probably loops for ever or exhausts the heap.`;
      this.log('error', `${problem} ${poisonRemedy(call, RESOURCES)}`, { ...fields, code: 'poison-call' });
    }
  }
}

/** The file is never synced, so it can contain anything after a power failure. */
function parseNote(line: string): Note | null {
  try {
    const note = JSON.parse(line) as Note;
    const { subject, index, shard = 0 } = note.call;
    const isValid = typeof subject === 'string' && [note.starts, index, shard].every(Number.isSafeInteger);
    return note.version === VERSION && isValid ? note : null;
  } catch {
    return null;
  }
}
