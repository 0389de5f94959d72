/** Tests in one pass whether a value has every field of an initial value, with the same class. */
import type { BuiltInClass } from '@dsys/codec';
import { classOf, isRecord } from './state-paths.ts';

export interface Shape {
  readonly className: BuiltInClass | null;
  /** Null unless the value is a record. */
  readonly fields: readonly (readonly [string, Shape])[] | null;
}

/** @param ancestors - The records around the value, which end a cycle. */
export function shapeOf(value: unknown, ancestors: readonly unknown[] = []): Shape {
  const className = classOf(value);
  if (!isRecord(value) || ancestors.includes(value)) return { className, fields: null };

  const inner = [...ancestors, value];
  return { className, fields: Object.entries(value).map(([key, field]) => [key, shapeOf(field, inner)]) };
}

export function hasShape(value: unknown, { className, fields }: Shape): boolean {
  if (value === undefined || (className !== null && classOf(value) !== className)) return false;
  if (fields === null) return true;
  if (className === null && !isRecord(value)) return false;

  for (const [key, field] of fields) {
    if (!Object.hasOwn(value!, key) || !hasShape((value as Record<string, unknown>)[key], field)) return false;
  }
  return true;
}
