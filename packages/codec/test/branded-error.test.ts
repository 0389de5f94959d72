import { expect, test } from 'vitest';
import { BrandedError, BrandedRangeError } from '../src/index.ts';

/** Each call defines the classes again, as a second copy of a package does. */
function copy(Base: typeof BrandedError) {
  class Parent extends Base {
    protected static override readonly errorBrand: string = 'test Parent';
  }
  class Child extends Parent {
    protected static override readonly errorBrand: string = 'test Child';
  }
  class Sibling extends Parent {
    protected static override readonly errorBrand: string = 'test Sibling';
  }
  class Unbranded extends Parent {}
  return { Parent, Child, Sibling, Unbranded };
}

const classesOf = (value: unknown, classes: ReturnType<typeof copy>): string[] =>
  Object.entries(classes).flatMap(([name, type]) => (value instanceof type ? [name] : []));

test.each([BrandedError, BrandedRangeError as unknown as typeof BrandedError])(
  'an error matches its class and its superclasses in every copy, and no other class (%#)',
  (Base) => {
    const [ours, theirs] = [copy(Base), copy(Base)];
    for (const classes of [ours, theirs]) {
      expect(classesOf(new ours.Parent(), classes)).toEqual(['Parent']);
      expect(classesOf(new ours.Child(), classes)).toEqual(['Parent', 'Child']);
    }
  },
);

test('a subclass without a brand matches only its own instances', () => {
  const [ours, theirs] = [copy(BrandedError), copy(BrandedError)];
  expect(classesOf(new ours.Unbranded(), ours)).toEqual(['Parent', 'Unbranded']);
  expect(classesOf(new ours.Unbranded(), theirs)).toEqual(['Parent']);
});

test('primitives, other errors and data that contains a brand match no class', () => {
  const classes = copy(BrandedError);
  const data = { name: 'Parent', errorBrand: 'test Parent', constructor: { errorBrand: 'test Parent' } };
  const values = [null, undefined, 'text', new Error('other'), data, Object.create(data), classes.Parent.prototype];
  for (const value of values) expect(classesOf(value, classes)).toEqual([]);
});
