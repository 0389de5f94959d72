/**
 * The reader's own history in the page. It stays the subject of the verdict until the reader turns to the board: another
 * model checks it again, and so does a reload.
 */
import { type ComputedRef, computed, onMounted, type Ref, ref, shallowRef, watch } from 'vue';
import { MAX_SHOWN_LENGTH } from '../kit/paste.ts';
import { useSlices } from '../kit/use-slices.ts';
import type { CheckRun } from './demo.ts';
import { type ImportedHistory, importHistory, type RefusedHistory } from './import.ts';
import { type Kind, kindOf } from './models.ts';

/** The text of a history, or the reason why a file has none. */
export type Input = string | RefusedHistory;

/** A search that is still running. */
export interface RunningCheck {
  readonly type: 'running';
  readonly steps: number;
}

export type OwnResult = ImportedHistory | RunningCheck;

interface Opened {
  readonly input: Input;
  readonly preferred: Kind;
  /** Whether the reader chose the model, so that no other is tried. */
  readonly isChosen: boolean;
  readonly isStopped: boolean;
}

const STOPPED: RefusedHistory = {
  type: 'refused',
  reason: 'You stopped the search. Check a shorter history, or run dsys check on this one.',
};

export interface OwnHistory {
  /** The content of the text area. */
  readonly draft: Ref<string>;
  /** Whether the text area has a text that the verdict is not about. */
  readonly isDraftUnchecked: ComputedRef<boolean>;
  /** The result that is shown instead of the board. */
  readonly result: ComputedRef<OwnResult | null>;
  /** The model of the verdict that is shown. */
  readonly kind: ComputedRef<Kind>;
  /** Checks a history with the current model, or with another if that lacks one of its operations. */
  open(input: Input): void;
  /** Checks the open history with this model, or else changes the model of the board. */
  choose(kind: Kind): void;
  stop(): void;
  /** Puts the history on the board, if its result says that it fits. */
  edit(): void;
  close(): void;
}

export function useOwnHistory(run: CheckRun): OwnHistory {
  const draft = ref('');
  const opened = shallowRef<Opened | null>(null);
  /** The text that `edit` has put on the board, until the board changes. */
  const edited = ref<Input | null>(null);

  const latest = useSlices(
    () => opened.value,
    function* () {
      const subject = opened.value;
      if (subject === null) return;
      for (const result of resultsOf(subject)) yield { subject, result };
    },
  );
  const result = computed((): OwnResult | null => {
    if (opened.value === null) return null;
    // A result for an earlier history or model is never shown.
    return latest.value?.subject === opened.value ? latest.value.result : { type: 'running', steps: 0 };
  });
  const kind = computed(() =>
    result.value?.type === 'judged' ? result.value.kind : (opened.value?.preferred ?? kindOf(run.state.value.kind)),
  );

  function check(input: Input, preferred: Kind, isChosen: boolean): void {
    run.errorMessage.value = '';
    opened.value = { input, preferred, isChosen, isStopped: false };
  }

  function choose(chosen: Kind): void {
    if (opened.value === null) run.act({ type: 'kind', kind: chosen.id });
    else check(opened.value.input, chosen, true);
  }

  function edit(): void {
    if (result.value?.type !== 'judged' || result.value.editable === null) return;
    const { input } = opened.value!;
    run.act({ type: 'bring', kind: result.value.kind.id, operations: result.value.editable });
    if (opened.value === null) edited.value = input;
  }

  function close(): void {
    opened.value = null;
    edited.value = null;
  }
  watch(run.history, close, { flush: 'sync' });

  // `useRun` has read the link by now, because it registered its hook first.
  onMounted(() => {
    const saved = load();
    if (saved?.digest === run.digest.value) {
      const { input, kind, isChosen, isStopped } = saved;
      if (typeof input === 'string' && input.length <= MAX_SHOWN_LENGTH) draft.value = input;
      opened.value = { input, preferred: kindOf(kind), isChosen, isStopped };
    }

    watch(opened, (now) => {
      if (now === null) return save(null);
      const { preferred, ...rest } = now;
      save({ ...rest, kind: preferred.id, digest: run.digest.value });
    });
  });

  return {
    draft,
    isDraftUnchecked: computed(
      () => draft.value.trim() !== '' && draft.value !== (opened.value?.input ?? edited.value),
    ),
    result,
    kind,
    open: (input) => check(input, kind.value, false),
    choose,
    stop() {
      opened.value = { ...opened.value!, isStopped: true };
    },
    edit,
    close,
  };
}

/** Yields the progress of the check, and then its result. */
function* resultsOf({ input, preferred, isChosen, isStopped }: Opened): Generator<OwnResult, void> {
  if (isStopped) return yield STOPPED;
  if (typeof input !== 'string') return yield input;

  const checking = importHistory(input, preferred, { isChosen });
  for (;;) {
    const next = checking.next();
    if (next.done) return yield next.value;
    yield { type: 'running', steps: next.value };
  }
}

/** What a tab keeps for a reload. A history may be far too long for the link. */
interface Saved extends Omit<Opened, 'preferred'> {
  readonly kind: string;
  /** The digest of the board. A link to another board shows that board. */
  readonly digest: string;
}

const STORAGE_KEY = 'dsys:1:check-history';
const NOT_KEPT: RefusedHistory = {
  type: 'refused',
  reason: 'It was too large for the browser to keep. Paste it or choose its file again.',
};

function load(): Saved | null {
  try {
    return JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? 'null') as Saved | null;
  } catch {
    return null;
  }
}

function save(saved: Saved | null): void {
  for (const each of [saved, saved && { ...saved, input: NOT_KEPT }]) {
    try {
      sessionStorage.setItem(STORAGE_KEY, JSON.stringify(each));
      return;
    } catch {
      // The storage is full or disabled.
    }
  }
}
