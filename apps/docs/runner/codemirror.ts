/**
 * Configures CodeMirror. Tab indents, and Escape leaves the editor. A reader who reaches the editor with Tab can also
 * leave it with Tab until they press another key or click, so moving through a page never changes its code.
 */
import { defaultKeymap, history, historyKeymap, indentLess, indentMore } from '@codemirror/commands';
import { typescriptLanguage } from '@codemirror/lang-javascript';
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { EditorView, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const COLOURS = HighlightStyle.define([
  { tag: tags.comment, color: 'var(--code-comment)' },
  { tag: [tags.keyword, tags.operator, tags.function(tags.punctuation)], color: 'var(--code-keyword)' },
  { tag: tags.derefOperator, color: 'var(--code-text)' },
  { tag: [tags.string, tags.regexp], color: 'var(--code-string)' },
  { tag: [tags.number, tags.bool, tags.null, tags.self, tags.typeName], color: 'var(--code-constant)' },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName)], color: 'var(--code-name)' },
]);

const THEME = EditorView.theme({
  '&': { color: 'var(--code-text)', fontSize: '0.82rem' },
  '.cm-scroller': { fontFamily: 'var(--font-code)', lineHeight: '1.6' },
  '.cm-content': { padding: '20px 0', caretColor: 'var(--ink-1)' },
  '.cm-gutters': { border: 'none', background: 'var(--page-alt)', color: 'var(--ink-2)' },
  '&.cm-focused .cm-matchingBracket': { background: 'var(--role-action-soft)' },
});

/** Whether the reader is moving through the page with Tab. */
let isTabbing = false;

function trackTabbing({ key, target }: KeyboardEvent): void {
  if (key === 'Shift') return;
  const isInEditor = target instanceof Element && target.closest('.cm-editor') !== null;
  isTabbing = key === 'Tab' && (isTabbing || !isInEditor);
}

function stopTabbing(): void {
  isTabbing = false;
}

addEventListener('keydown', trackTabbing, { capture: true });
addEventListener('pointerdown', stopTabbing, { capture: true });

interface ViewOptions {
  readonly parent: Element;
  readonly code: string;
  /** The line at whose end the cursor starts, from 1. */
  readonly line: number;
  onEdit(code: string): void;
  onRun(): void;
  /** Moves the focus out of the editor. */
  onLeave(): void;
}

export function createView({ parent, code, line, onEdit, onRun, onLeave }: ViewOptions): EditorView {
  const run = (): boolean => {
    onRun();
    return true;
  };
  const leave = (): boolean => {
    onLeave();
    return true;
  };
  const editor = new EditorView({
    parent,
    doc: code,
    extensions: [
      keymap.of([
        { key: 'Mod-Enter', run },
        { key: 'Ctrl-Enter', run },
        { key: 'Escape', run: leave },
        { key: 'Tab', run: (view) => !isTabbing && indentMore(view), shift: (view) => !isTabbing && indentLess(view) },
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      lineNumbers(),
      history(),
      indentOnInput(),
      bracketMatching(),
      typescriptLanguage,
      syntaxHighlighting(COLOURS),
      THEME,
      EditorView.contentAttributes.of({
        'aria-label': 'Code. Control and Enter runs it. Escape leaves the editor.',
        tabindex: '0',
      }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) onEdit(state.doc.toString());
      }),
    ],
  });
  const { doc } = editor.state;
  editor.dispatch({ selection: { anchor: doc.line(Math.min(line, doc.lines)).to } });
  return editor;
}
