/** Finds the path of a value in the state. It runs only for a refusal, so that a command need not track paths. */
import { isObject } from '../../values/cbor/format.ts';
import { accessorOf } from '../../values/cbor/walker.ts';
import { shortened } from '../../values/difference.ts';
import { plainKindOf } from './draft.ts';
import type { Overlay } from './overlay.ts';

export interface Search {
  readonly root: unknown;
  isWanted(value: unknown): boolean;
  /** Whether the function has read or inserted an object. The wanted value is almost always reachable through those. */
  isTouched(object: object): boolean;
  readonly overlays: ReadonlyMap<object, Overlay | null>;
}

interface Place {
  readonly value: unknown;
  readonly parent: Place | null;
  readonly key: unknown;
}

/** Returns a wanted value and its path, or null if the state does not contain one. */
export function locate(search: Search): { readonly value: unknown; readonly path: string } | null {
  const place = findPlace(search, search.isTouched) ?? findPlace(search, () => true);
  if (place === null) return null;

  const steps: string[] = [];
  for (let at = place; at.parent !== null; at = at.parent) steps.push(accessorOf(at.key));
  return { value: place.value, path: shortened(`state${steps.reverse().join('')}`) };
}

/** Searches breadth first, through the objects that `mayEnter` allows. */
function findPlace({ root, isWanted, overlays }: Search, mayEnter: (object: object) => boolean): Place | null {
  const queue: Place[] = [{ value: root, parent: null, key: null }];
  const seen = new Set<unknown>([root]);
  for (const parent of queue) {
    if (isWanted(parent.value)) return parent;
    visitChildren(parent.value as object, overlays.get(parent.value as object) ?? null, (value, key) => {
      if (!(isWanted(value) || (isObject(value) && mayEnter(value))) || seen.has(value)) return;
      seen.add(value);
      queue.push({ value, parent, key });
    });
  }
  return null;
}

type Visit = (child: unknown, key: unknown) => void;

function visitChildren(container: object, overlay: Overlay | null, visit: Visit): void {
  const kind = plainKindOf(container);
  const visitEntry: Visit = (value, key) => {
    if (kind === 'Map') visit(key, '(key)');
    visit(value, kind === 'Set' ? '(item)' : key);
  };
  const visitStored: Visit = (value, key) => {
    if (overlay === null || !(overlay.hides(key) || overlay.writes.has(key))) visitEntry(value, key);
  };

  if (kind === 'Array' || kind === 'Map' || kind === 'Set') {
    (container as Map<unknown, unknown>).forEach(visitStored);
  } else if (kind === 'Object' || kind === 'dictionary') {
    for (const [key, value] of Object.entries(container)) visitStored(value, key);
  }
  overlay?.writes.forEach(visitEntry);
}
