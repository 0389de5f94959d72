import type { Context } from '../../shared/context.ts';
import { EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { reasonOf } from '../../shared/operators.ts';
import type { Answered, LogFamily, NodeStatus } from './family.ts';

interface ServiceRequest {
  readonly route: string;
  /** The outcome of a request that has succeeded. */
  readonly success: string;
  /** The first fields of the JSON output, or null to print text. */
  readonly json: object | null;
  readonly text: (answer: Omit<Answered, 'httpStatus'>) => string;
  /** The message for an unknown outcome. */
  readonly uncertain: string;
}

/** Sends a request to the leader of a `replicate()` service, prints the outcome, and returns the exit code. */
export async function requestOfService(
  context: Context,
  operators: ReturnType<LogFamily['operators']>,
  { url, status }: { readonly url: string; readonly status: NodeStatus },
  { route, success, json, text, uncertain }: ServiceRequest,
): Promise<typeof EXIT.ok | typeof EXIT.finding> {
  const { httpStatus: _, ...answer } = await operators.ask(url, route, {}, { isSlow: true }).catch((error: unknown) => {
    context.throwIfStopped();
    throw inputError(`${showText(status.id)} did not respond (${reasonOf(error)}), so ${uncertain}`);
  });
  const isDone = answer.outcome === success;

  if (json !== null) {
    await context.writeJson({ ...json, ...answer });
  } else if (isDone) {
    await context.write(`${text(answer)}\n`);
  } else {
    context.note(answer.outcome === 'refused' ? `refused: ${showText(answer.message ?? '', 400)}` : uncertain);
  }

  return isDone ? EXIT.ok : EXIT.finding;
}
