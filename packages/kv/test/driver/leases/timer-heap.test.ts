import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TimerHeap } from '../../../src/driver/leases/timer-heap.ts';

test('the heap returns exactly the due timers after any additions, changes and removals', async () => {
  const step = fc.tuple(fc.constantFrom('add', 'add', 'change', 'remove'), fc.nat(), fc.nat(30));
  const property = fc.property(fc.array(step, { minLength: 80 }), (steps) => {
    const timers: { id: number; dueAt: number; position: number }[] = [];
    const heap = new TimerHeap<(typeof timers)[number]>();
    const idsOf = (some: typeof timers) => `${some.map(({ id }) => id).sort()}`;
    for (const [id, [action, n, dueAt]] of steps.entries()) {
      if (action === 'add' || timers.length === 0) {
        timers.push({ id, dueAt, position: 0 });
        heap.add(timers.at(-1)!);
      } else if (action === 'change') heap.update(Object.assign(timers[n % timers.length]!, { dueAt }));
      else heap.remove(timers.splice(n % timers.length, 1)[0]!);
      expect(idsOf(heap.due(dueAt))).toBe(idsOf(timers.filter((timer) => timer.dueAt <= dueAt)));
    }
  });
  await fc.assert(property, { numRuns: 30 });
});
