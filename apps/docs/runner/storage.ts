/** Keeps the reader's code and progress in the browser. If its storage is disabled or full, they last until a reload. */

const PREFIX = 'dsys:1:';
const unsaved = new Map<string, string | null>();

export const draftKey = (blockId: string): string => `draft:${blockId}`;

export function load(key: string): string | null {
  if (unsaved.has(key)) return unsaved.get(key) ?? null;
  try {
    return localStorage.getItem(PREFIX + key);
  } catch {
    return null;
  }
}

/** Calls `listener` whenever another tab may have changed this key, until `signal` aborts. */
export function onChangeElsewhere(key: string, listener: () => void, signal: AbortSignal): void {
  addEventListener('storage', (event) => event.key === PREFIX + key && listener(), { signal });
  // A page gets no events while it is in the back/forward cache.
  addEventListener('pageshow', (event) => event.persisted && listener(), { signal });
}

/** Returns whether the result of `load` will survive a reload. */
export const isSaved = (key: string): boolean => !unsaved.has(key);

/** Changes the result of `load` until a reload, and leaves the stored text as it is. */
export function holdInMemory(key: string, text: string | null): void {
  unsaved.set(key, text);
}

/** Stores a text, or deletes it if it is null. Returns whether the change will survive a reload. */
export function save(key: string, text: string | null): boolean {
  try {
    if (text === null) localStorage.removeItem(PREFIX + key);
    else localStorage.setItem(PREFIX + key, text);
    unsaved.delete(key);
    return true;
  } catch {
    holdInMemory(key, text);
    return false;
  }
}
