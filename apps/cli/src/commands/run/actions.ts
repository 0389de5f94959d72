/** Shows a run that was saved without its trace. Only the system's code could produce the events, so this lists the actions. */
import { describeInvariant, type Run } from '@dsys/sim';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showLines } from '../../shared/key.ts';

interface ListOptions {
  readonly html: string | undefined;
  readonly last: number | undefined;
  readonly json: boolean;
}

/** Prints the actions and the saved violation, and returns the exit code. */
export async function listActions(context: Context, run: Run, name: string, options: ListOptions): Promise<number> {
  const { system, seed, release = null, violation } = run;
  const remedy =
    `To get its events, call traceOf(system, run) from @dsys/sim with the code that recorded it (${release ?? '0.11 or earlier'}), ` +
    'and save the result as "trace" in the run.';
  if (options.html !== undefined) throw inputError(`${name} has no trace, so it cannot be drawn`, remedy);

  const actions = options.last === undefined ? run.actions : run.actions.slice(-options.last);
  if (options.json) {
    const broken = violation === null ? null : `${violation.invariant}: ${violation.detail}`;
    const listed = { system, seed, release, events: null, actions, broken };
    await context.writeJson({ kind: 'dsys-run', version: 1, file: name, ...listed });
  } else {
    const lines = actions.map(([at, action]) => `${(at / 1_000).toFixed(3).padStart(11)}  ${action}\n`);
    if (violation !== null) lines.push(`Violated: ${describeInvariant(violation.invariant)}: ${violation.detail}\n`);
    await context.write(showLines(lines.join('')));
    context.note(`${name} has no trace, so these are its actions. ${remedy}`);
  }
  return violation === null ? EXIT.ok : EXIT.finding;
}
