/**
 * Refuses code that has added a field to `state`. A member starts from its checkpoint, which lacks that field, so a command
 * would compute with `undefined`.
 *
 * Guarantee: the code that last ran on a member starts again. A command may have deleted a field on purpose, so a path is
 * new only if that code did not have it. The log records no paths, so each member keeps them in a file. Without that proof,
 * a missing field causes a warning.
 */
import type { StateMachine } from '@dsys/core';
import type { Log } from '@dsys/core/driver';
import { type HealthIssue, StartupFailed } from '@dsys/core/service';
import {
  type CommandRunner,
  FIELD_MISSING,
  isFieldName,
  listPaths,
  missingIn,
  pathsOf,
  statementsFor,
  withRemedy,
  withResetAdvice,
} from '@dsys/core/service/internal';
import type { NodeId } from '@dsys/transport';

type MissingPaths = ReturnType<typeof missingIn>;

export interface PathsFile {
  /** The member's data directory. */
  readonly dir: string;
  /** The IDs of the paths in the `state` option of the previous start, or null if they are unknown. */
  readonly saved: readonly number[] | null;
  /** It never rejects. */
  write(ids: readonly number[]): Promise<void>;
}

export class AddedFields {
  private readonly runner: CommandRunner;
  private readonly id: NodeId;
  private readonly log: Log;
  private readonly file: PathsFile | undefined;
  private readonly paths: ReturnType<typeof pathsOf>;
  /** Null before the first restore. A path that the state loses after it was deleted by a command. */
  private missing: MissingPaths | null = null;
  private isAccepted = false;

  constructor(runner: CommandRunner, id: NodeId, log: Log, file?: PathsFile) {
    this.runner = runner;
    this.id = id;
    this.log = log;
    this.file = file;
    this.paths = pathsOf(runner.handlers);
  }

  /** Whether a restored state has passed the comparison. A refusal makes the node fail instead. */
  get isChecked(): boolean {
    return this.missing !== null;
  }

  /** Returns the same state machine, which also compares the first state that it restores with the definition. */
  observe(machine: StateMachine): StateMachine {
    const restore: StateMachine['restore'] = async (...args) => {
      await machine.restore(...args);
      if (this.missing !== null) return;

      const missing = missingIn(this.runner.state, this.paths);
      if (!this.isAccepted) this.refuseNew(missing);

      // A NaN in a field that is not known to be new may be intended.
      this.missing = missing.filter(({ found }) => found !== 'NaN');
      for (const { code, detail } of this.warnings()) this.log('warn', detail, { node: this.id, code });
    };
    return { ...machine, restore };
  }

  /** Records that this code has started. A state that the member fetches afterwards is not refused. */
  async accept(): Promise<void> {
    this.isAccepted = true;
    await this.file?.write(this.paths.map(({ id }) => id));
  }

  warnings(): HealthIssue[] {
    this.missing &&= missingIn(this.runner.state, this.missing);
    return this.missing?.length ? [{ code: FIELD_MISSING, detail: this.describe(this.missing) }] : [];
  }

  private refuseNew(missing: MissingPaths): void {
    const saved = this.file?.saved ?? null;
    if (saved === null) return;

    const mayBeRegenerated = saved.some((id) => !this.paths.some((path) => path.id === id));
    const added = missing.filter(
      ({ id, keys, found }) =>
        !saved.includes(id) &&
        (found !== 'nothing' || isFieldName(keys.at(-1)!, this.runner.handlers, mayBeRegenerated)),
    );
    if (added.length > 0) throw withRemedy(new StartupFailed(FIELD_MISSING, this.describe(added)));
  }

  private describe(missing: MissingPaths): string {
    const statements = statementsFor(missing);
    const action =
      statements === null ? 'adds every new field' : `runs \`${statements}\`, with any names in capitals filled in`;
    const text =
      `The cluster's state lacks ${listPaths(missing)}, because the state option applies only to a new cluster. ` +
      'Omit the field from that option until a checkpoint has it. ' +
      `Unless your commands create or delete the field themselves, deploy a command that ${action}. ` +
      'Call it before the commands that use the field. See "Deploy new code" in the guide "PBFT services".';
    return withResetAdvice(text, this.file?.dir);
  }
}
