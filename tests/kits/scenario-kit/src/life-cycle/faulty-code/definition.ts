/** The releases of an application, most of them with a developer's mistake. A wrong state shows which mistake caused it. */
import { type CommandContext, defineService, type Service, type ServiceClient } from '@dsys/core/service';
import { initialSamples, type Samples, stir, Tally } from '../service/concurrent-reads.ts';
import type { LogNode } from '../service/definition.ts';

export const RELEASE = {
  original: 0,
  editedCommand: 1,
  migration: 2,
  editedMigration: 3,
  randomMigration: 4,
  throwsOnLateData: 5,
} as const;

export interface State {
  /** No mistake affects them, so their history must stay linearizable through every repair. */
  readonly texts: Map<string, string>;
  readonly samples: Samples;
  /** The `this.index` of the first payment that ran the edited command, or 0. */
  firstEdit: number;
  /** The member that ran that payment. */
  editor: string;
  hasLateData: boolean;
  /** It is 0 unless a wrong migration has run. */
  migrationError: number;
}

/** Returns the *fault* of `repairs.ts`. */
export function faultIn({ editor, firstEdit, migrationError }: State): string {
  if (migrationError !== 0) return 'a wrong migration';
  return firstEdit === 0 ? '' : `${editor} edited at ${firstEdit}`;
}

/** The connection between a process's code and the simulation. */
export interface Probe {
  readonly id: string;
  /** Returns why no caller may get a result from this state, or null. */
  objectionTo(state: State): string | null;
  onEdit(index: number): void;
  onMigrate(): void;
  /** Returns a positive number that is different on every call. */
  unique(): number;
}

function original(probe: Probe, isEdited: boolean) {
  return defineService({
    types: { tally: Tally },
    state: {
      texts: new Map(),
      samples: { ...initialSamples(), tally: new Tally(0) },
      firstEdit: 0,
      editor: '',
      hasLateData: false,
      migrationError: 0,
    } as State,
    commands: {
      append: ({ texts }, key: string, text: string) => void texts.set(key, (texts.get(key) ?? '') + text),
      stir,
      pay(this: CommandContext, state) {
        if (isEdited) {
          probe.onEdit(this.index);
          state.firstEdit ||= this.index;
          state.editor ||= probe.id;
        }
        return probe.objectionTo(state);
      },
      setLateData(state, isPresent: boolean) {
        state.hasLateData = isPresent;
      },
    },
    queries: {
      get: ({ texts }, key: string) => texts.get(key) ?? null,
      objection: (state) => probe.objectionTo(state),
    },
  });
}

type Definition = ReturnType<typeof original>;

export function definitionOf(release: number, probe: Probe): Definition {
  const previous = original(probe, release === RELEASE.editedCommand);
  if (release < RELEASE.migration) return previous;
  const migrate = (state: State): State => {
    probe.onMigrate();
    if (release === RELEASE.throwsOnLateData && state.hasLateData) throw new Error('cannot convert the late data');
    if (release === RELEASE.randomMigration) return { ...state, migrationError: probe.unique() };
    return { ...state, migrationError: release === RELEASE.editedMigration ? 1 : 0 };
  };
  return { ...previous, stateVersion: 2, previous, migrate } as Definition;
}

export type Db = Service<State, Definition['commands'], NonNullable<Definition['queries']>, LogNode>;
export type Client = ServiceClient<Definition['commands'], NonNullable<Definition['queries']>>;
