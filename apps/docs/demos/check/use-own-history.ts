/**
 * The reader's own history in the page. It stays the subject of the verdict until the reader turns to the board: another
 * model checks it again, and so does a reload.
 */
import { type ComputedRef, computed, onMounted, type Ref, ref, shallowRef, watch } from 'vue';
import { MAX_SHOWN_LENGTH } from '../kit/paste.ts';
import type { CheckRun } from './demo.ts';
import { importHistory, type JudgedHistory, type RefusedHistory } from './import.ts';
import { type Kind, kindOf } from './models.ts';

/** The text of a history, or the reason why a file has none. */
export type Input = string | RefusedHistory;

interface Opened {
  readonly input: Input;
  readonly kind: Kind;
  /** Null if the board holds the history. */
  readonly result: JudgedHistory | RefusedHistory | null;
}

export interface OwnHistory {
  /** The content of the text area. */
  readonly draft: Ref<string>;
  /** Whether the text area has a text that the verdict is not about. */
  readonly isDraftUnchecked: ComputedRef<boolean>;
  /** The result that is shown instead of the board. */
  readonly result: ComputedRef<JudgedHistory | RefusedHistory | null>;
  /** The model of the verdict that is shown. */
  readonly kind: ComputedRef<Kind>;
  /** Checks a history with the current model, or with another if that lacks one of its operations. */
  open(input: Input): void;
  /** Checks the open history with this model, or else changes the model of the board. */
  choose(kind: Kind): void;
  close(): void;
}

export function useOwnHistory(run: CheckRun): OwnHistory {
  const draft = ref('');
  const opened = shallowRef<Opened | null>(null);
  const kind = computed(() => opened.value?.kind ?? kindOf(run.state.value.kind));

  function check(input: Input, preferred: Kind, isChosen: boolean): void {
    run.errorMessage.value = '';
    const imported = typeof input === 'string' ? importHistory(input, preferred, { isChosen }) : input;
    if (imported.type !== 'editable') {
      opened.value = { input, kind: imported.type === 'judged' ? imported.kind : preferred, result: imported };
      return;
    }

    run.act({ type: 'bring', kind: imported.kind.id, operations: imported.operations });
    const reason = run.errorMessage.value;
    opened.value = { input, kind: imported.kind, result: reason === '' ? null : { type: 'refused', reason } };
  }

  function choose(chosen: Kind): void {
    if (opened.value === null) run.act({ type: 'kind', kind: chosen.id });
    else check(opened.value.input, chosen, true);
  }

  function restore({ input, kind, isOnBoard }: Saved): void {
    if (typeof input === 'string' && input.length <= MAX_SHOWN_LENGTH) draft.value = input;
    // The link has already put it on the board.
    if (isOnBoard) opened.value = { input, kind: kindOf(kind), result: null };
    else check(input, kindOf(kind), true);
  }

  const close = (): void => void (opened.value = null);
  watch(run.history, close, { flush: 'sync' });

  // `useRun` has read the link by now, because it registered its hook first.
  onMounted(() => {
    const saved = load();
    if (saved?.digest === run.digest.value) restore(saved);
    watch(opened, (now) => {
      save(now && { input: now.input, kind: now.kind.id, isOnBoard: now.result === null, digest: run.digest.value });
    });
  });

  return {
    draft,
    isDraftUnchecked: computed(() => draft.value.trim() !== '' && draft.value !== opened.value?.input),
    result: computed(() => opened.value?.result ?? null),
    kind,
    open: (input) => check(input, kind.value, false),
    choose,
    close,
  };
}

/** What a tab keeps for a reload. A history may be far too long for the link. */
interface Saved {
  readonly input: Input;
  readonly kind: string;
  readonly isOnBoard: boolean;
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
