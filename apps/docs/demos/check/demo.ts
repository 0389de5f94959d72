/** The history checker demo definition. Each step edits the drawn history. */
import { callText, valueText } from '@dsys/drawing';
import { digestOf } from '../kit/digest.ts';
import { counted } from '../kit/format.ts';
import { fieldsOf, integerIn, oneOf, unknownStep } from '../kit/read.ts';
import type { Demo, Goal } from '../kit/run.ts';
import type { RunInPage } from '../kit/use-run.ts';
import { EXAMPLES, exampleOf } from './examples.ts';
import { KINDS, kindOf, knowsAll } from './models.ts';
import { checkDrawn, type Drawn, MAX_OPERATIONS, type Packed, readPacked, unpacked } from './operation.ts';
import { type Board, checkBoard } from './results.ts';

export interface State extends Board {
  readonly nextId: number;
  /** The example that it began with. */
  readonly example: string | null;
}

export type Action =
  | { readonly type: 'load'; readonly example: string }
  | { readonly type: 'kind'; readonly kind: string }
  | { readonly type: 'add'; readonly operation: Packed }
  | { readonly type: 'change'; readonly id: number; readonly operation: Packed }
  | { readonly type: 'delete'; readonly id: number }
  | { readonly type: 'clear' }
  | { readonly type: 'bring'; readonly kind: string; readonly operations: readonly Packed[] };

export type CheckDemo = Demo<Record<string, never>, Action, State>;
export type CheckRun = RunInPage<Record<string, never>, Action, State>;

export const checkDemo: CheckDemo = {
  name: 'check-a-history',
  version: 1,
  defaults: {},
  start: () => loaded(EXAMPLES[0]!.id),
  step,
  label,
  narrate: (before, action, after) => `${describeAction(before, action, after)} ${shortVerdict(after)}`,
  intro: (state) => `${exampleOf(state.example!).description} ${shortVerdict(state)}`,
  goals: goals(),
  digest: ({ kind, drawn }) => digestOf([kind, drawn]),
  readOptions: () => ({}),
  readAction,
};

const shortVerdict = (board: Board): string =>
  ({
    ok: 'It is linearizable.',
    illegal: 'It is not linearizable.',
    unknown: 'Whether it is linearizable is undecided.',
  })[checkBoard(board).linear.verdict];

function loaded(id: string): State {
  const { kind, operations } = exampleOf(id);
  return imported(kind, operations, id);
}

const imported = (kind: string, operations: readonly Packed[], example: string | null): State => ({
  kind,
  drawn: operations.map((operation, id) => unpacked(id, operation)),
  nextId: operations.length,
  example,
});

function step(state: State, action: Action): State {
  const after = stepTo(state, action);
  checkDrawn(after.drawn);
  if (!knowsAll(kindOf(after.kind), after.drawn)) throw new RangeError('This object has no such operation.');
  try {
    checkBoard(after);
  } catch (error) {
    throw new RangeError(error instanceof Error ? error.message : String(error));
  }
  return after;
}

function stepTo(state: State, action: Action): State {
  switch (action.type) {
    case 'load':
      return loaded(action.example);
    case 'kind': {
      if (knowsAll(kindOf(action.kind), state.drawn)) return { ...state, kind: action.kind };
      return loaded(EXAMPLES.find(({ kind }) => kind === action.kind)!.id);
    }
    case 'add':
      return { ...state, drawn: [...state.drawn, unpacked(state.nextId, action.operation)], nextId: state.nextId + 1 };
    case 'change':
      found(state, action.id);
      return {
        ...state,
        drawn: state.drawn.map((each) => (each.id === action.id ? unpacked(each.id, action.operation) : each)),
      };
    case 'delete':
      found(state, action.id);
      return { ...state, drawn: state.drawn.filter(({ id }) => id !== action.id) };
    case 'clear':
      return { ...state, drawn: [], example: null };
    case 'bring':
      return imported(action.kind, action.operations, null);
  }
}

function found({ drawn }: State, id: number): Drawn {
  const operation = drawn.find((each) => each.id === id);
  if (operation === undefined) throw new RangeError('There is no such operation any more.');
  return operation;
}

const calls = (each: Drawn): string =>
  `“${callText({ ...each, key: each.key ?? '', output: each.answer === 'ok' ? each.output : undefined, end: each.answer === 'ok' ? 1 : Number.POSITIVE_INFINITY })}”`;

function describeAction(before: State, action: Action, after: State): string {
  switch (action.type) {
    case 'load':
      return exampleOf(action.example).description;
    case 'kind':
      return kindOf(action.kind).is;
    case 'add': {
      const added = after.drawn.at(-1)!;
      return `Client ${added.client + 1} also does ${calls(added)}.`;
    }
    case 'change':
      return changed(found(before, action.id), found(after, action.id));
    case 'delete':
      return `Without ${calls(found(before, action.id))} of client ${found(before, action.id).client + 1}:`;
    case 'clear':
      return 'An empty board.';
    case 'bring':
      return `A history of ${counted(after.drawn.length, 'operation')}.`;
  }
}

function changed(was: Drawn, is: Drawn): string {
  if (was.answer !== is.answer)
    return {
      ok: `${calls(is)} is answered.`,
      info: `${calls(is)} has no response, so its outcome is unknown.`,
      fail: `${calls(is)} failed: it did not happen.`,
    }[is.answer];
  if (
    was.f !== is.f ||
    valueText(was.input) !== valueText(is.input) ||
    valueText(was.output) !== valueText(is.output) ||
    was.key !== is.key
  )
    return `${calls(was)} is ${calls(is)} now.`;
  if (was.client !== is.client) return `${calls(is)} now belongs to client ${is.client + 1}.`;
  return `${calls(is)} of client ${is.client + 1} lasts from ${is.start}${is.answer === 'info' ? ' on' : ` to ${is.end}`}.`;
}

function label(action: Action): string {
  switch (action.type) {
    case 'load':
      return exampleOf(action.example).title;
    case 'kind':
      return kindOf(action.kind).title;
    case 'add':
      return `+ ${action.operation[1]}`;
    case 'change':
      return action.operation[1];
    case 'delete':
      return 'delete';
    case 'clear':
      return 'clear';
    case 'bring':
      return 'your history';
  }
}

const isOk = (board: Board): boolean => checkBoard(board).linear.verdict === 'ok';
const isIllegal = (board: Board): boolean => checkBoard(board).linear.verdict === 'illegal';

/** Whether the reader edited a bar, as opposed to opening a whole history. */
const isDrawing = ({ type }: Action): boolean => type === 'add' || type === 'change' || type === 'delete';

function goals(): readonly Goal<Action, State>[] {
  return [
    {
      id: 'edge',
      title: 'Load a non-linearizable history, and move one end of one bar so that it becomes linearizable.',
      hint: 'In “sequentially consistent only”, the read could take effect first if it started before the write completed.',
      reachedBy(before, action, after) {
        if (action.type !== 'change' || !isIllegal(before) || !isOk(after)) return false;
        const [was, is] = [found(before, action.id), found(after, action.id)];
        const { start, end, ...rest } = was;
        const same = JSON.stringify(rest) === JSON.stringify((({ start: _s, end: _e, ...others }) => others)(is));
        return same && (is.start === start) !== (is.end === end);
      },
    },
    {
      id: 'break',
      title: 'Make a linearizable history non-linearizable by changing one response.',
      hint: 'In “concurrent writes”, select a read and change its result.',
      reachedBy(before, action, after) {
        if (action.type !== 'change' || !isOk(before) || !isIllegal(after)) return false;
        const [was, is] = [found(before, action.id), found(after, action.id)];
        const request = ({ client, f, key, input, start, end }: Drawn): string =>
          JSON.stringify([client, f, key, input, start, end]);
        return request(was) === request(is);
      },
    },
    {
      id: 'open',
      title: 'Draw an operation that has no response but must have taken effect.',
      hint: 'Remove the response of a write whose value was read.',
      reachedBy(_before, action, after) {
        if (!isDrawing(action)) return false;
        const { linear, operations } = checkBoard(after);
        if (linear.verdict !== 'ok') return false;
        return operations.some(({ operation, drawn }) => {
          if (drawn.answer !== 'info') return false;
          const without = { ...after, drawn: after.drawn.filter((each) => each !== drawn) };
          return (
            isIllegal(without) &&
            [...linear.order.values()].some((order) => order.some(({ id }) => id === operation.id))
          );
        });
      },
    },
    {
      id: 'weaker',
      title: 'Draw a history that is sequentially consistent and not linearizable.',
      hint: 'Sequential consistency allows stale reads if each client’s own order is kept. Start with an empty board, or change an example.',
      reachedBy: (_before, action, after) =>
        isDrawing(action) && isIllegal(after) && checkBoard(after).sequential?.verdict === 'ok',
    },
  ];
}

function readAction(value: unknown): Action {
  const { type, example, kind, id, operation, operations } = fieldsOf(value);
  const someKind = (): string =>
    oneOf(
      'An object',
      kind,
      KINDS.map((each) => each.id),
    );
  const someId = (): number => integerIn('An operation', id, 0, 10_000);
  switch (type) {
    case 'load':
      return {
        type,
        example: oneOf(
          'An example',
          example,
          EXAMPLES.map((each) => each.id),
        ),
      };
    case 'kind':
      return { type, kind: someKind() };
    case 'add':
      return { type, operation: readPacked(operation) };
    case 'change':
      return { type, id: someId(), operation: readPacked(operation) };
    case 'delete':
      return { type, id: someId() };
    case 'clear':
      return { type };
    case 'bring': {
      if (!Array.isArray(operations) || operations.length > MAX_OPERATIONS)
        throw new RangeError(`A history here has at most ${MAX_OPERATIONS} operations.`);
      return { type, kind: someKind(), operations: operations.map(readPacked) };
    }
    default:
      throw unknownStep(type);
  }
}
