/** Detects changes to a value without copying or encoding it. */
import { builtInClassOf } from '@dsys/codec';
import { isObject } from './cbor/format.ts';

/** Lists the keys and values that are reachable from an object. Returns null if there are too many, or a getter throws. */
export function contentsOf(root: object, maxLength: number): unknown[] | null {
  const contents: unknown[] = [];
  const objects = new Set([root]);
  try {
    for (const object of objects) {
      contents.push(object); // It separates the children of two objects.
      for (const child of childrenOf(object)) {
        if (contents.push(child) > maxLength) return null;
        if (isObject(child)) objects.add(child);
      }
    }
    return contents;
  } catch {
    return null;
  }
}

/** Whether an object still has the contents that were listed earlier. */
export function hasContents(root: object, earlier: readonly unknown[]): boolean {
  const contents = contentsOf(root, earlier.length);
  return contents?.length === earlier.length && contents.every((each, i) => Object.is(each, earlier[i]));
}

function* childrenOf(object: object): Iterable<unknown> {
  const className = builtInClassOf(object);
  if (className === 'Date') {
    yield Number(object);
  } else if (className === 'Map') {
    for (const entry of object as Map<unknown, unknown>) yield* entry;
  } else if (className === 'Set' || Array.isArray(object) || ArrayBuffer.isView(object)) {
    yield* object as Iterable<unknown>;
  } else {
    for (const key of Object.keys(object)) yield* [key, (object as Record<string, unknown>)[key]];
  }
}
