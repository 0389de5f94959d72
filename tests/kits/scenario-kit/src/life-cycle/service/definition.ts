/**
 * Five releases of the simulated application. Each version of `book` and the migration leave their name in a ledger, so
 * the state shows which code has run.
 */
import {
  type CommandContext,
  defineService,
  type Service,
  type ServiceClient,
  type ServiceNode,
} from '@dsys/core/service';
import { initialSamples, type Samples, stir } from './concurrent-reads.ts';

interface Texts {
  readonly texts: Map<string, string>;
  readonly samples: Samples;
}

interface OldState extends Texts {
  readonly lines: string[];
}

interface NewState extends Texts {
  readonly ledger: Map<number, string>;
}

/** A line of the ledger, and its position from 0. */
export type Receipt = readonly [position: number, line: string];

/** The first words of the ledger's lines, in the only order in which they may appear. */
export const AUTHORS: readonly string[] = ['v1', 'v2', 'migration', 'v3'];

/** The key of the text to which `attempt` appends. */
export const ATTEMPTS = 'attempts';

const append = ({ texts }: Texts, key: string, text: string) => void texts.set(key, (texts.get(key) ?? '') + text);

const unchanged = {
  append,
  stir,
  attempt(state: Texts, id: string): void {
    append(state, ATTEMPTS, `${id} `);
    throw new Error(`attempt ${id} failed`);
  },
  token(this: CommandContext) {
    return this.index;
  },
};
const get = ({ texts }: Texts, key: string) => texts.get(key) ?? null;

const bookAs =
  (author: string) =>
  ({ lines }: OldState, order: number): Receipt => {
    lines.push(`${author} ${order} EUR`);
    return [lines.length - 1, lines.at(-1)!];
  };

function bookInCurrency({ ledger }: NewState, order: number, currency: string): Receipt {
  const receipt: Receipt = [ledger.size, `v3 ${order} ${currency}`];
  ledger.set(...receipt);
  return receipt;
}

export const first = defineService({
  state: { texts: new Map(), samples: initialSamples(), lines: [] } as OldState,
  commands: { ...unchanged, book: bookAs('v1') },
  queries: { get, lines: ({ lines }) => lines },
});
const second = defineService({ ...first, commands: { ...unchanged, book: [bookAs('v1'), bookAs('v2')] } });
const third = defineService({ ...first, commands: { ...unchanged, book: ['retired', bookAs('v2')] } });
export const last = defineService({
  stateVersion: 2,
  state: { texts: new Map(), samples: initialSamples(), ledger: new Map() } as NewState,
  commands: {
    ...unchanged,
    book: {
      signature: 2,
      run: bookInCurrency,
      olderSignatures: { 1: (state: NewState, order: number) => bookInCurrency(state, order, 'EUR') },
    },
  },
  queries: { get, lines: ({ ledger }) => [...ledger.values()] },
});
const fourth = defineService({
  ...last,
  previous: third,
  migrate: ({ texts, samples, lines }) => ({ texts, samples, ledger: new Map([...lines, 'migration'].entries()) }),
});

/** `active` is the state version and the version of `book` once the release is active. */
export const RELEASES = [
  { definition: first, active: '1.1', change: 'creates the service' },
  { definition: second, active: '1.2', change: 'adds a command version' },
  { definition: third, active: '1.2', change: 'retires a command version' },
  { definition: fourth, active: '2.1', change: 'migrates the state' },
  { definition: last, active: '2.1', change: 'retires a state version' },
] as const;

/** A Raft or Multi-Paxos node. */
export interface LogNode extends ServiceNode {
  backup(): Promise<{ readonly outcome: string; readonly bytes?: AsyncIterable<Uint8Array> }>;
}

/** A member of any release. Call `book` through `as`, because its signature changes. */
export type Db = Service<OldState, typeof first.commands, typeof first.queries, LogNode>;
export type Client = ServiceClient<typeof first.commands, typeof first.queries>;
