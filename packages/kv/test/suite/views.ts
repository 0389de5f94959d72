/** The part of the shared suite for the contents of live views. */
import { describe, expect, test } from 'vitest';
import { nextWhere } from '../iteration.ts';
import { LONG } from './recipes.ts';
import type { Fixture } from './suite.ts';

export function viewTests(f: Fixture): void {
  const { k } = f;

  describe('live views', () => {
    test('no reader can change their values, which are not copied per read', async () => {
      await Promise.all([f.kv.register(k('s'), 'a', '', LONG), f.kv.elect(k('e')).campaign('', LONG)]);
      const [instances, mirror, leader] = [f.kv.discover(k('s')), f.kv.mirror(k('s/')), f.kv.elect(k('e')).observe()];
      await Promise.all([instances.ready, mirror.ready, leader.ready]);

      const map = mirror.current as Map<string, unknown>;
      const entries = [instances.current[0], mirror.get(k('s/a')), leader.current];
      for (const change of [
        () => (instances.current as unknown[]).shift(),
        () => map.set('key', null),
        () => map.delete(k('s/a')),
        () => map.clear(),
        ...entries.map((entry) => () => Object.assign(entry!, { key: '' })),
      ]) {
        expect(change).toThrow(TypeError);
      }

      expect(map).toStrictEqual(new Map([[k('s/a'), entries[1]]]));
      for (const view of [instances, mirror, leader]) expect(view.current).toBe(view.current);
    });

    test.each(['mirror', 'discover'])('%s reports keys that are not UTF-8, and merges none', async (method) => {
      const binaryKey = (last: number) => Buffer.concat([Buffer.from(k('s/')), Buffer.of(last)]);
      const textKey = k('s/\ufffd');
      for (const key of [textKey, binaryKey(0x80), binaryKey(0x81)]) await f.other.put(key, '', LONG);

      const errors: string[] = [];
      const options = { onError: (error: unknown) => errors.push(`${error}`) };
      const view = method === 'mirror' ? f.kv.mirror(k('s/'), options) : f.kv.discover(k('s'), options);
      await view.ready;
      expect(errors).toEqual([expect.stringMatching(/not UTF-8 \(2 found, .* 2f 80\)/)]);

      await f.other.put(binaryKey(0x81), 'changed', LONG);
      await f.other.put(binaryKey(0x82), 'new', LONG);
      await f.other.delete(binaryKey(0x80));
      await f.other.put(k('s/last'), '');
      const contentsOf = (value) => Array.from(value.values(), (entry) => `${entry.key}=${entry.text()}`).sort();
      await nextWhere(view[Symbol.asyncIterator](), (value) => contentsOf(value).includes(k('s/last=')));
      expect(contentsOf(view.current)).toEqual([k('s/last='), `${textKey}=`]);
      expect(errors.slice(1)).toEqual([expect.stringMatching(/1 found, .* 2f 82/)]);

      const [service] = await f.kv.listServices({ prefix: k('') });
      expect(service!.instances.map((instance) => instance.text())).toEqual(['']);
    });

    test('discover does not take a candidate of an election with the same name for an instance', async () => {
      await f.kv.elect(k('s')).campaign('a', LONG);
      await f.kv.register(k('s'), 'a', '', LONG);
      const view = f.kv.discover(k('s'));
      await view.ready;
      expect(view.current.map(({ id }) => id)).toEqual(['a']);
    });
  });
}
