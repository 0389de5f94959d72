import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { BATCH_VIEWS, Pipeline } from '../demos/page-views/pipeline.js';
import { PROTOCOLS } from '../demos/page-views/protocols.js';

async function run(pipeline: Pipeline, maxTicks = 3_000): Promise<void> {
  for (let i = 0; i < maxTicks && pipeline.isActive; i++) {
    await pipeline.tick();
    await setImmediate();
  }
}

test.each(Object.entries(PROTOCOLS))(
  'on %s, every view counts once after all members have crashed, and one again during its restart',
  async (_, protocol) => {
    await protocol.load();
    const pipeline = new Pipeline(protocol);
    await run(pipeline);
    const actions = [...protocol.members, 'n1', 'n1', ...protocol.members];
    for (const id of actions) {
      pipeline.send();
      await run(pipeline, 15);
      pipeline.toggle(id);
      await run(pipeline, 5);
    }
    await run(pipeline);
    const { sentence, rows, collectors, members } = pipeline.view();
    const total = actions.length * BATCH_VIEWS;
    expect(sentence).toContain('has counted');
    expect(rows[0]).toMatchObject({ estimate: total, exact: total });
    expect(collectors.reduce((sum, { merged }) => sum + merged, 0)).toBe(total);
    expect(members.map(({ state }) => state)).toEqual(protocol.members.map(() => 'up'));
    expect(pipeline.isActive).toBe(false);
  },
);
