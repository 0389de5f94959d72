/**
 * The editor of code blocks, exercises and the playground. It saves, resets and shares a program, and never runs one
 * by itself. It uses the DOM directly, because generated pages have no components.
 *
 * The block's `<code>` always has the current text, which the Copy button reads too. Code from a link is saved only
 * once the reader edits it, so opening a link does not replace the reader's own draft. The editor follows the
 * draft's changes in other tabs, because its next save would otherwise overwrite them.
 */
import type { EditorView } from '@codemirror/view';
import { element } from './element.ts';
import { fragmentOf, hasProgram, type SharedProgram } from './link.ts';
import { draftKey, isSaved, load, onChangeElsewhere, save } from './storage.ts';

const NOT_SAVED =
  'This browser cannot save your code, because its storage is full or disabled. Press Copy link to keep it.';

/** Keeps the earlier versions of a draft. */
export interface DraftHistory {
  /** Keeps the current draft, which other code is about to replace. */
  keep(): void;
  /** Saves the draft in place of the editor. Null stands for the original code. */
  save(code: string | null): void;
}

export interface EditorOptions {
  /** Identifies the block within the site. */
  readonly id: string;
  /** The row below the highlighted code. It has the Edit button and the status. */
  readonly bar: HTMLElement;
  /** Whether the editor is open even if the code is unchanged. */
  readonly isAlwaysOpen?: boolean;
  readonly draftHistory?: DraftHistory | undefined;
  /** Returns the contents of a link to this code. */
  program(): SharedProgram;
  onRun(): void;
  onChange?(code: string): void;
  onReset?(): void;
}

export const codeOf = (bar: Element): HTMLElement => bar.parentElement!.querySelector('pre code')!;

export class Editor {
  /** Whether the code comes from a link, and the reader has not edited it. */
  isFromLink = false;
  private readonly options: EditorOptions;
  private readonly codeElement: HTMLElement;
  private readonly original: { readonly code: string; readonly nodes: readonly Node[] };
  private readonly parent = element('div', 'run-editor');
  private readonly editButton: HTMLElement;
  private readonly shareButton = element('button', 'kit-button small', 'Copy link');
  private readonly undoButton = element('button', 'kit-button small', 'Undo reset');
  private readonly disposal = new AbortController();
  private view: EditorView | null = null;

  constructor(options: EditorOptions) {
    this.options = options;
    this.codeElement = codeOf(options.bar);
    this.original = { code: this.code, nodes: [...this.codeElement.childNodes] };
    this.editButton = options.bar.querySelector('[data-action=edit]')!;
    this.editButton.after(this.shareButton);
    this.shareButton.onclick = () => this.share();

    onChangeElsewhere(draftKey(options.id), () => this.followDraft(), this.disposal.signal);
    this.show(this.savedCode);
    if (this.code !== this.original.code) this.setStatus(this.isDraftSaved ? 'This is your saved version.' : NOT_SAVED);
  }

  get code(): string {
    return this.codeElement.textContent;
  }

  private get savedCode(): string {
    return load(draftKey(this.options.id)) ?? this.original.code;
  }

  private get isDraftSaved(): boolean {
    return isSaved(draftKey(this.options.id));
  }

  /** Handles the Edit button, which resets the code while the editor is open. */
  editOrReset(): void {
    if (this.view === null) void this.edit();
    else this.reset();
  }

  /** Opens the editor, with the cursor at the end of a line. */
  async edit(line = 1): Promise<void> {
    this.setStatus(this.isDraftSaved ? 'Ctrl+Enter runs the code. Escape leaves the editor.' : NOT_SAVED);
    await this.open(line);
    this.view?.focus();
  }

  showFromLink(text: string): void {
    // CodeMirror would convert the line endings, which would count as an edit.
    const code = text.replace(/\r\n?/g, '\n');
    this.isFromLink = code !== this.savedCode;
    this.show(code);

    const hasDraft = this.savedCode !== this.original.code;
    const onEdit = this.options.draftHistory
      ? 'If you edit it, your version is kept as earlier code.'
      : 'Editing it replaces your version.';
    const warning = hasDraft ? ` ${onEdit} Until then, Reset returns to your version.` : '';
    this.setStatus(this.isFromLink ? `This code comes from a link, and runs only when you start it.${warning}` : '');
  }

  setStatus(text: string): void {
    this.options.bar.querySelector('.run-status')!.textContent = text;
  }

  /** Restores the block as the page had it, because Vue may reuse its elements. The draft stays saved. */
  dispose(): void {
    this.disposal.abort();
    this.close();
    this.shareButton.remove();
    this.undoButton.remove();
  }

  private followDraft(): void {
    // A link's code stays, but there may now be a draft to warn about.
    if (this.isFromLink) this.showFromLink(this.code);
    else if (this.code !== this.savedCode) this.show(this.savedCode);
  }

  private reset(): void {
    const discarded = this.code;
    const code = this.isFromLink ? this.savedCode : this.original.code;
    const canUndo = !this.isFromLink && discarded !== code;
    this.options.draftHistory?.keep();
    this.options.onReset?.();
    this.setStatus('');
    this.show(code);
    this.saveDraft();
    if (!canUndo) return;

    // The button outlasts further edits, because the reader may notice an accidental reset only later.
    this.shareButton.after(this.undoButton);
    this.undoButton.onclick = () => {
      this.undoButton.remove();
      this.options.draftHistory?.keep();
      this.show(discarded);
      this.saveDraft();
      void this.edit();
    };
  }

  private async share(): Promise<void> {
    history.replaceState(history.state, '', fragmentOf(this.options.program()));
    try {
      await navigator.clipboard.writeText(location.href);
      this.setStatus('Link copied.');
    } catch {
      this.setStatus('Copy the link from the address bar.');
    }
  }

  private saveDraft(): void {
    const { id, draftHistory } = this.options;
    const draft = this.code === this.original.code ? null : this.code;
    const wasSaved = this.isDraftSaved;
    this.isFromLink = false;
    if (draftHistory === undefined) save(draftKey(id), draft);
    else draftHistory.save(draft);

    if (!this.isDraftSaved) this.setStatus(NOT_SAVED);
    else if (!wasSaved) this.setStatus('');

    // A reload must show the draft, and not the older code in the address bar.
    if (hasProgram(location.hash)) history.replaceState(history.state, '', location.pathname + location.search);
  }

  /** Replaces the code without saving it. */
  private show(code: string): void {
    this.setCode(code);
    this.view?.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert: code } });
    if (code !== this.original.code || this.options.isAlwaysOpen) void this.open();
    else this.close();
  }

  private setCode(code: string): void {
    if (code === this.code) return;
    // The Copy button drops empty lines that have no element.
    this.codeElement.replaceChildren(...code.split(/^/m).map((line) => element('span', '', line)));
    this.options.onChange?.(code);
  }

  private onEdit(code: string): void {
    if (code === this.code) return; // The change came from `show`.
    if (this.isFromLink) {
      this.options.draftHistory?.keep();
      this.setStatus('');
    }
    this.setCode(code);
    this.saveDraft();
  }

  private async open(line = 1): Promise<void> {
    const module = await import('./codemirror.ts').catch(() => null);
    if (this.disposal.signal.aborted || this.view !== null) return;
    if (module === null) return this.setStatus('The editor could not be loaded. Reload the page.');

    const { bar, onRun } = this.options;
    bar.before(this.parent);
    this.view = module.createView({
      parent: this.parent,
      code: this.code,
      line,
      onEdit: (code) => this.onEdit(code),
      onRun,
      onLeave: () => this.leave(),
    });
    this.editButton.textContent = 'Reset';
  }

  /** Focuses the row of buttons, and not a button, so that further typing cannot press Reset. */
  private leave(): void {
    this.options.bar.tabIndex = -1;
    this.options.bar.focus();
  }

  private close(): void {
    this.view?.destroy();
    this.view = null;
    this.parent.remove();
    this.codeElement.replaceChildren(...this.original.nodes);
    this.editButton.textContent = 'Edit';
  }
}
