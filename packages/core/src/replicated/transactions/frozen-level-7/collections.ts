/**
 * At format level 7, the view of a `Map` or `Set` has the native prototype, and its own properties replace the methods. A
 * command can observe that, for example in a deep comparison that checks prototypes, so its replay needs the same views.
 */
import { type Collection, CollectionDraft, type CollectionKind } from '../collection-draft.ts';
import { type Property, viewPropertiesOf } from '../collection-methods.ts';
import { DRAFT, type Scope } from '../draft.ts';
import { UNCLONEABLE } from '../view-errors.ts';

/** As data properties, these would make V8 give each view a hash table of over 1 kB. Getters take no room in the view. */
const SET_OPERATIONS = /^(union|intersection|difference|symmetricDifference|is[A-Z]\w+)$/;

const properties: Partial<Record<CollectionKind, readonly Property[]>> = {};

export function openLevel7Collection(stored: Collection, kind: CollectionKind, scope: Scope): CollectionDraft {
  const view = kind === 'Map' ? new Map().set(UNCLONEABLE, UNCLONEABLE) : new Set().add(UNCLONEABLE);
  const draft = new CollectionDraft(stored, kind, view, scope);
  Object.defineProperty(view, DRAFT, { value: draft });

  properties[kind] ??= viewPropertiesOf(kind).map(compacted);
  for (const [key, descriptor] of properties[kind]) Object.defineProperty(view, key, descriptor);
  return draft;
}

function compacted([key, descriptor]: Property): Property {
  if (!SET_OPERATIONS.test(String(key))) return [key, descriptor];

  // An assignment throws V8's own error for a read-only property of a `Set`.
  const readOnly = Object.defineProperty(new Set(), key, descriptor);
  return [key, { get: () => descriptor.value, set: (value) => Object.assign(readOnly, { [key]: value }) }];
}
