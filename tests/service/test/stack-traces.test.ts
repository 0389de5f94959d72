/** Who gets the stack trace of a function that throws. */
import { inspect } from 'node:util';
import * as pbft from '@dsys/pbft/service-testing';
import { describe, expect, test } from 'vitest';
import { PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

// Both errors have the same message.
const misspeltLeft = (state) => state.thing.push(1);
const misspeltRight = (state) => state.thing.push(1);
const FUNCTIONS = {
  commands: {
    order: (state, side) => side && (side === 'left' ? misspeltLeft(state) : misspeltRight(state)),
    refuse() {
      throw new RangeError('out of stock');
    },
  },
  queries: { list: (state) => misspeltLeft(state) },
};
const caught = (call: Promise<unknown>) => call.catch((error) => error);
const loggedStacks = (logs: string[]) => logs.filter((line) => /programming-error.*misspeltLeft.* warn$/.test(line));

describe.each(PROTOCOLS)('%s', (_, testCluster) => {
  test("a member's caller gets the stack of its own call, also in a batch", async () => {
    const { run, member, followers } = await virtualCluster(testCluster, FUNCTIONS);
    const { call, query } = member(followers()[0]!);
    const [left, value, right] = await run(Promise.all(['left', 0, 'right'].map((side) => caught(call.order(side)))));
    expect(left.cause.stack).toContain('misspeltLeft');
    expect(value).toBe(0);
    expect(right.cause.stack).toContain('misspeltRight');
    expect(inspect(await run(caught(call.order('right'))))).toContain('misspeltRight');
    expect((await run(caught(query.list()))).cause.stack).toContain('misspeltLeft');
    expect(JSON.stringify(left)).not.toContain('misspelt');
  });
});

describe.each([...PROTOCOLS, ['PBFT', pbft.testCluster]])('%s', (name, testCluster) => {
  test('each member logs a bug once and no refusal, and a client gets no stack', async () => {
    const options = name === 'PBFT' ? { ...FUNCTIONS, accept: () => true } : FUNCTIONS;
    const { cluster, run, advance, logs } = await virtualCluster(testCluster, options);
    const { call, query } = await run(cluster.connect());
    const errors = await run(Promise.all([call.order('left'), call.order('left'), call.refuse()].map(caught)));
    await advance(200);
    expect(loggedStacks(logs)).toHaveLength(name === 'PBFT' ? 4 : 3);
    expect(logs.filter((line) => line.includes('out of stock') && !line.endsWith('debug'))).toEqual([]);

    errors.push(await run(caught(query.list())));
    expect(errors.map((error) => error.name)).toEqual(Array(4).fill('CommandFailed'));
    expect(inspect(errors, { showHidden: true, depth: 5 })).not.toContain('misspelt');
  });
});

test("a bug in PBFT's accept refuses the call, and is logged", async () => {
  const { cluster, run, logs } = await virtualCluster(pbft.testCluster, { accept: misspeltLeft });
  const { call } = await run(cluster.connect());
  await expect(run(call.add(1))).rejects.toMatchObject({ code: 'unsupported-command' });
  expect(loggedStacks(logs)[0]).toContain('"accept" threw TypeError');
});
