/**
 * Stores the reader's module, which all stages share, and its earlier versions.
 *
 * Guarantee: replacing the draft never loses it. No earlier version is ever removed, and the stored draft is overwritten
 * only once the list of earlier versions is stored. If that list does not fit, the new draft stays in memory.
 *
 * Readers have both keys in their browsers, so the formats must stay: plain text, and a JSON array of texts.
 */
import { draftKey, holdInMemory, isSaved, load, save } from '../../../runner/storage.ts';

export const DRAFT_ID = 'course/lab';
export const DRAFT_KEY = draftKey(DRAFT_ID);
const EARLIER_KEY = `earlier:${DRAFT_ID}`;

/** Returns the draft as a list, which is empty for the unchanged starter code. */
const current = (): string[] => [load(DRAFT_KEY) ?? []].flat();

/** Returns the kept versions that differ from the draft, newest last. */
export function earlierDrafts(): string[] {
  const draft = load(DRAFT_KEY);
  const kept: string[] = JSON.parse(load(EARLIER_KEY) ?? '[]');
  return kept.filter((text) => text !== draft);
}

/** Makes the draft the newest earlier version. Call it before other code replaces the draft. */
export function keepDraft(): void {
  save(EARLIER_KEY, JSON.stringify([...earlierDrafts(), ...current()]));
}

/** Saves the draft, or null for the starter code. */
export function saveDraft(text: string | null): void {
  // There may be space again.
  if (!isSaved(EARLIER_KEY)) save(EARLIER_KEY, load(EARLIER_KEY));

  if (isSaved(EARLIER_KEY)) save(DRAFT_KEY, text);
  else holdInMemory(DRAFT_KEY, text);
}

/** Makes the newest earlier version the draft. The list rotates, so repeating this visits every version. */
export function restoreDraft(): void {
  const earlier = earlierDrafts();
  const newest = earlier.pop();
  if (newest === undefined) return;

  save(EARLIER_KEY, JSON.stringify([newest, ...current(), ...earlier]));
  saveDraft(newest);
}
