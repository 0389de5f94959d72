/** The type check fails here if an alarm accepts the wrong command or time. This file is never run. */
import { defineService, replicate } from '@dsys/raft/service';
import { testCluster } from '@dsys/raft/service-testing';
import { expectTypeOf } from 'vitest';

const shop = defineService({
  alarm: { command: 'expire', at: (state) => state.holds[0] },
  state: { holds: [] as number[] },
  commands: {
    hold(state, forMs: number) {
      return state.holds.push(this.now + forMs);
    },
    expire(state) {
      state.holds = state.holds.filter((until) => until > this.now);
    },
    versioned: [(_state, _limit: number) => 1, (_state) => 2],
  },
});
expectTypeOf(shop.alarm.command).toEqualTypeOf<'expire'>();

const member = { name: 'shop', id: 'n1', members: { n1: 'a:1' }, dir: 'data' };
const db = await replicate({ ...shop, ...member });
expectTypeOf(db.call.hold).toEqualTypeOf<(forMs: number) => Promise<number>>();

const inline = await replicate({
  ...member,
  state: { next: new Date() },
  commands: { tick: (state) => void (state.next = new Date(state.next.getTime() + 1)), add: (_, n: number) => n },
  alarm: { command: 'tick', at: (state) => state.next },
});
expectTypeOf(inline.call.add).toEqualTypeOf<(n: number) => Promise<number>>();

await testCluster({ ...shop, alarm: { command: 'versioned', at: () => undefined } });
await testCluster({ ...shop, alarm: { command: 'expire', at: (state) => state.holds[0] ?? null } });
// @ts-expect-error: the command has an argument.
await testCluster({ ...shop, alarm: { command: 'hold', at: () => undefined } });
// @ts-expect-error: no such command.
defineService({ ...shop, alarm: { command: 'exprie', at: () => undefined } });
// @ts-expect-error: a string is no time.
defineService({ ...shop, alarm: { command: 'expire', at: () => 'soon' } });
// @ts-expect-error: the inherited alarm reads a field that this state lacks.
defineService({ ...shop, state: { count: 0 }, commands: { expire() {} } });
