/** The executor at the edges of its rules: equal indexes, exact limits and unexpected completions. */
import { expect, test } from 'vitest';
import { StorageOutOfOrder } from '../../src/index.ts';
import { apply, install, persist, ScriptedNode, snapshot } from '../scripted.ts';

test('an install replaces all queued work at its own index', () => {
  const node = new ScriptedNode();
  expect(node.does(apply(1, 2), snapshot(2, 'own'), install(2, 'received'))).toContain('→ snapshotted own failed');
  expect(node.pump()).toEqual(['install 2 received']);
  node.done();
  expect(node.pump()).toEqual([]);
});

test('a batch may have exactly applyBytes bytes', () => {
  const node = new ScriptedNode({ limits: { applyBytes: 6 } });
  node.does(apply(1, 2, 3)); // Three bytes each.
  expect(node.pump()).toEqual(['apply 1 2 reaching 2']);
});

test.each([
  ['a write', persist(1, 'a'), (node: ScriptedNode) => node.flushed()],
  ['an entry', apply(1), (node: ScriptedNode) => node.done()],
])('the executor is not idle while %s is queued or in flight', (_what, output, complete) => {
  const node = new ScriptedNode();
  node.does(output);
  expect(node.executor.isIdle).toBe(false);
  node.pump();
  expect(node.executor.isIdle).toBe(false);
  complete(node);
  expect(node.executor.isIdle).toBe(true);
});

test('a failed snapshot that an install has overtaken leaves no file to remove', () => {
  const node = new ScriptedNode();
  node.does(apply(1), snapshot(1));
  for (let i = 0; i < 2; i++) {
    node.pump();
    node.done();
  }
  node.does(install(5));
  expect(node.run(() => node.executor.snapshotted(0, 's1', 1, null))).toEqual(['→ snapshotted s1 failed']);
});

test('a flush that ends at the expected position but starts elsewhere is not reported as durable', () => {
  const node = new ScriptedNode();
  node.does(persist(1, 'a', 'b'));
  node.pump();
  expect(() => node.executor.flushed(0, { first: 2, last: 2 })).toThrow(StorageOutOfOrder);
  expect(node.host.take()).toEqual([]);
});

test('a completed read of a snapshot that is not pinned removes nothing', () => {
  const node = new ScriptedNode();
  expect(node.run(() => node.executor.snapshotRead(0, 's1', 0, null, true))).toEqual(['→ snapshotRead s1 0']);
});
