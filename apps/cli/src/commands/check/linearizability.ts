/** `dsys check` for the models of a linearizable object. */
import { type HistoryEvent, LinearizabilitySearch, type Model, type Verdict, type Witness } from '@dsys/check';
import type { Context } from '../../shared/context.ts';
import { isHeapNearlyFull, largerHeapHint } from '../../shared/heap.ts';
import { showText } from '../../shared/key.ts';
import { startProgress } from '../../shared/progress.ts';
import { count, plural } from '../../shared/table.ts';
import { sectionOf } from './drawing.ts';
import type { Report } from './report.ts';
import { countOperations, unexplainedText, verdictJson, witnessText } from './witness.ts';

/** Number of steps between two checks of Ctrl-C and the heap. */
const SLICE = 50_000;

/** Checks a history for linearizability. */
export async function reportLinearizability(
  context: Context,
  name: string,
  history: readonly HistoryEvent[],
  { model, steps, explainSteps }: { model: Model<unknown>; steps: number; explainSteps: number },
): Promise<Report> {
  const search = new LinearizabilitySearch(history, model, { explainSteps: 0 });
  const decided = await decide(context, name, search, steps);
  return {
    verdict: decided.verdict,
    headline: verdictText(context, name, history, decided),
    explain() {
      const verdict = decided.verdict === 'illegal' ? { ...decided, witness: search.explain(explainSteps) } : decided;
      const describe = explainSteps === 0 ? unexplainedText : witnessText;
      if (verdict.verdict === 'illegal' && model.seen !== undefined && model.init === null) {
        suggestInitial(context, history, verdict.witness);
      }
      return {
        text: verdict.verdict === 'illegal' ? describe(verdict.witness, { history, model }) : '',
        json: verdictJson(verdict),
        sections: () => [sectionOf(name, history, verdict, model)],
      };
    },
  };
}

async function decide(
  context: Context,
  name: string,
  search: LinearizabilitySearch<unknown>,
  steps: number,
): Promise<Verdict> {
  const progress = startProgress(context.io, { name, unit: 'steps', totalBytes: undefined });
  try {
    for (;;) {
      const verdict = search.run(Math.min(SLICE, steps - search.steps));
      if (verdict !== null) return verdict;

      const isHeapFull = isHeapNearlyFull();
      if (isHeapFull) context.note(`${name}: the search stopped because the heap is nearly full. ${largerHeapHint()}`);
      if (isHeapFull || search.steps >= steps) {
        return { verdict: 'unknown', steps: search.steps, undecided: search.undecided };
      }

      progress.update(0, search.steps);
      await new Promise((resolve) => setImmediate(resolve)); // Lets the Ctrl-C handler run between slices.
      context.throwIfStopped();
    }
  } finally {
    progress.stop();
  }
}

/** Points to `--initial` if the counterexample reads a common initial value that no client wrote. */
function suggestInitial(context: Context, history: readonly HistoryEvent[], { refused }: Witness): void {
  const read = refused.find(({ output }) => output === '' || output === 0);
  if (read === undefined || history.some(({ type, value }) => type === 'invoke' && value === read.output)) return;
  const value = JSON.stringify(read.output);
  context.note(`keys are assumed to start as null; if they start as ${value}, add --initial ${value}`);
}

function verdictText(context: Context, name: string, history: readonly HistoryEvent[], verdict: Verdict): string {
  const title = showText(name, 200);
  switch (verdict.verdict) {
    case 'ok': {
      // The order lacks the operations without a response that need not have taken effect.
      const operations = countOperations(history);
      return `${title}: ${context.bold('linearizable')}, ${plural(operations, 'operation')} on ${plural(verdict.order.size, 'key')}\n`;
    }
    case 'illegal':
      return `${title}: ${context.bold('NOT LINEARIZABLE')}\n`;
    case 'unknown':
      return (
        `${title}: ${context.bold('undecided')} after ${count(verdict.steps)} steps, ${plural(verdict.undecided.length, 'key')} left: ` +
        `${verdict.undecided
          .slice(0, 5)
          .map((key) => showText(key, 40))
          .join(', ')}${verdict.undecided.length > 5 ? ' …' : ''}\n`
      );
  }
}
