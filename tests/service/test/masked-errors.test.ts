/** Commands whose errors quote a node ID with a password. */
import { inspect } from 'node:util';
import { Ring } from '@dsys/hashring';
import * as pbft from '@dsys/pbft/service-testing';
import { describe, expect, test } from 'vitest';
import { PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const URL = 'redis://:hunter2@cache:6379';
const FUNCTIONS = {
  commands: {
    remove: (_, id) => Ring.of(['a']).without(id).size,
    list: (_, nodes) => Ring.of(nodes).size,
    messageOfRemove(_, id) {
      try {
        return Ring.of(['a']).without(id).size;
      } catch (error) {
        return error.message;
      }
    },
    refuse() {
      throw new Error('https://shop.example/Ab12?page=2 is taken');
    },
  },
};
const caught = (call: Promise<unknown>) => call.catch((error) => error);

describe.each([...PROTOCOLS, ['PBFT', pbft.testCluster]])('%s', (name, testCluster) => {
  test("a ring's error is masked for the caller and in logs, but not for the command", async () => {
    const options = name === 'PBFT' ? { ...FUNCTIONS, accept: () => true } : FUNCTIONS;
    const { cluster, run, logs } = await virtualCluster(testCluster, options);
    const { call } = await run(cluster.connect());
    const errors = await run(
      Promise.all([call.remove(URL), call.list(`redis://:${'hunter2'.repeat(5)}@a`)].map(caught)),
    );
    expect(errors.map(({ message }) => message)).toEqual([
      'remove failed: no node has the id "redis://***@cache:6379"',
      'list failed: nodes must be an iterable, got "***"',
    ]);
    expect(inspect([errors, logs], { depth: null, maxArrayLength: null })).not.toContain('hunter2');

    expect(await run(call.messageOfRemove(URL))).toBe(`no node has the id "${URL}"`);
    expect((await run(caught(call.refuse()))).cause.message).toBe('https://shop.example/Ab12?page=2 is taken');
  });
});

test("the stack trace that a member's caller gets is masked", async () => {
  const { run, member, followers } = await virtualCluster(PROTOCOLS[0]![1], FUNCTIONS);
  const { stack, cause } = await run(caught(member(followers()[0]!).call.remove(URL)));
  expect(cause.stack).toContain('redis://***@cache:6379');
  expect(stack).not.toContain('hunter2');
});
