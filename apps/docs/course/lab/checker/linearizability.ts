/** Checks the clients' history. A request and all its retries are one operation, from the first attempt to the first reply. */
import { ILLEGAL, linearizable, type Model } from '@dsys/check';
import type { Monitor } from '@dsys/sim';
import { type Command, type LabTypes, nameOf } from './protocol.ts';
import { show } from './scope.ts';

const STRING: Model<string> = {
  name: 'string',
  init: '',
  step(state, { f, input, output }) {
    if (f === 'append') return state + input;
    return output === undefined || output === state ? state : ILLEGAL;
  },
  isRead: ({ f }) => f === 'get',
};

/** An attempt or a reply. `value` is the result of a get. */
interface Line {
  readonly type: 'invoke' | 'ok';
  readonly command: Command;
  readonly value?: unknown;
}

/** Null if the run proves nothing, because shrinking has made a client break its own rules. */
type History = readonly Line[] | null;

export const linearizability: Monitor<LabTypes, History> = {
  name: 'Linearizability',
  init: [],
  only: ['event', 'request'],
  observe(before, step, report) {
    if (before === null || step.type !== 'stepped') return before;
    let history = step.input?.type === 'request' ? withRequest(before, step.input.command) : before;
    if (history === null) return null;

    for (const output of step.outputs) {
      if (output.type !== 'event' || output.event.type !== 'reply') continue;
      const { client, seq } = output.event;
      const last: Line | undefined = history.findLast(({ command }) => command.client === client);
      if (last?.type !== 'invoke' || last.command.seq !== seq) continue;

      const value = output.event.value ?? '';
      history = [...history, { type: 'ok', command: last.command, value }];
      if (last.command.op === 'get' && isIllegal(history)) {
        const reason = explain(history, last, value);
        report.broken(`${step.node} answers the get ${nameOf(last.command)} with ${show(value)}. ${reason}`);
      }
    }
    return history;
  },
};

function withRequest(history: readonly Line[], command: Command): History {
  const own = history.filter((line) => line.command.client === command.client);
  if (own.some((line) => line.command.seq === command.seq)) return history;

  // A client starts a request only after the reply to its previous one, and with a higher number.
  const last = own.at(-1);
  if (last !== undefined && (last.type === 'invoke' || last.command.seq > command.seq)) return null;
  return [...history, { type: 'invoke', command }];
}

function isIllegal(history: readonly Line[]): boolean {
  const events = history.map(({ type, command: { client, op, key, value: appended }, value }) => ({
    process: client,
    type,
    f: op,
    key,
    value: op === 'append' ? appended : value,
  }));
  return linearizable(events, STRING, { steps: 20_000, explainSteps: 0 }).verdict === 'illegal';
}

/** Names the usual causes. Each append adds its own name and a space, so a result lists the appends that took effect. */
function explain(history: readonly Line[], get: Line, value: unknown): string {
  if (typeof value !== 'string') return 'The result must be the key’s string.';
  const names = value.split(' ').slice(0, -1);

  const repeated = names.find((name, i) => names.indexOf(name) !== i);
  if (repeated !== undefined) return `The append ${repeated} took effect more than once.`;

  const missing = history
    .slice(0, history.indexOf(get))
    .find(({ type, command }) => type === 'ok' && command.op === 'append' && !names.includes(nameOf(command)));
  if (missing !== undefined)
    return `The append ${nameOf(missing.command)} is missing, although it was answered before the get began.`;
  return 'No order of the requests explains this result together with the earlier replies.';
}
