/** A text area takes seconds to lay out much more text than this. */
export const MAX_SHOWN_LENGTH = 50_000;

/** Passes a long pasted text to `use`, with the text around it, and keeps it out of the text area. */
export function takeLongPaste(event: ClipboardEvent, use: (text: string) => void): void {
  const pasted = event.clipboardData?.getData('text') ?? '';
  if (pasted.length <= MAX_SHOWN_LENGTH) return;

  event.preventDefault();
  const { value, selectionStart, selectionEnd } = event.target as HTMLTextAreaElement;
  use(value.slice(0, selectionStart) + pasted + value.slice(selectionEnd));
}
