/** One process of `alarm.ts`. It runs a member of each service, and the callers that the parent asks for. */
import { join } from 'node:path';
import { defineService, replicate } from '@dsys/raft/service';

export type Variant = 'with an alarm' | 'without';

/** The addresses of both clusters, by node ID. */
export type Addresses = Readonly<Record<Variant, Readonly<Record<string, string>>>>;

/** A closed-loop load. The process replies when all calls have been applied. */
export interface Job {
  readonly variant: Variant;
  readonly callers: number;
  readonly calls: number;
}

const [id, folder, json] = process.argv.slice(2) as [string, string, string];
const addresses = JSON.parse(json) as Addresses;

const { alarm, ...definition } = defineService({
  state: { count: 0, holds: Array.from({ length: 1_000 }, (_, seat) => ({ seat, until: Date.UTC(2200, 0) })) },
  commands: {
    add: (state) => ++state.count,
    expire(state) {
      state.holds = state.holds.filter(({ until }) => until > this.now);
    },
  },
  alarm: { command: 'expire', at: (state) => state.holds[0]?.until },
});

// The long timeouts make n1 the leader of both clusters, and keep it stable on a busy machine.
const electionTimeoutMs = id === 'n1' ? { min: 1_500, max: 2_000 } : { min: 30_000, max: 30_000 };

const start = (variant: Variant) =>
  replicate({
    ...definition,
    alarm: variant === 'with an alarm' ? alarm : undefined,
    name: 'bench',
    id,
    dir: join(folder, variant),
    members: addresses[variant],
    nodeOptions: { electionTimeoutMs },
    log: () => undefined,
  });

const [withAlarm, without] = await Promise.all([start('with an alarm'), start('without')]);

process.on('message', async ({ variant, callers, calls }: Job) => {
  const db = variant === 'with an alarm' ? withAlarm : without;
  let left = calls;
  const caller = async (): Promise<void> => {
    while (left-- > 0) await db.call.add();
  };
  await Promise.all(Array.from({ length: callers }, caller));
  if (db.leader !== 'n1') throw new Error(`the leader is ${db.leader}, not n1`);
  process.send!('done');
});
process.on('disconnect', () => process.exit(0));
process.send!('ready');
