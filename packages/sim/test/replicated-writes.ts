/** A service that copies each write to a majority, with weaknesses that only the liveness mode exposes. */
import type { ServiceEnv, ServiceSystem } from '../src/index.ts';

export interface Weaknesses {
  /** Sends a write to only as many nodes as it needs, and never tries the others. */
  readonly hasFixedQuorum?: boolean;
  /** Gives up on a write after this time. */
  readonly timeoutMs?: number;
}

export const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const NEEDED_ACKS = 2;

function start({ id, boot, transport, storage, clock }: ServiceEnv, weaknesses: Weaknesses) {
  const { hasFixedQuorum = false, timeoutMs = 5_000 } = weaknesses;
  const send = (to: string, text: string) => transport.send(to, new TextEncoder().encode(text));
  const onAck = new Map<string, () => void>();
  const others = NODES.filter((node) => node !== id);
  let count = 0;

  transport.receive((from, frame) => {
    const [type, name] = new TextDecoder().decode(frame).split(' ') as [string, string];
    if (type === 'ack') return onAck.get(name)?.();
    storage.append([frame]).then(
      () => send(from, `ack ${name}`),
      () => undefined,
    );
  });

  return {
    write: () =>
      new Promise<boolean>((resolve) => {
        const name = `${boot}.${++count}`;
        let acks = 0;
        onAck.set(name, () => ++acks === NEEDED_ACKS && resolve(true));
        for (const to of hasFixedQuorum ? others.slice(0, NEEDED_ACKS) : others) send(to, `store ${name}`);
        clock.setTimer(timeoutMs, () => resolve(false));
      }),
  };
}

/** Reads are local, so they always succeed. */
export const replicatedWrites = (weaknesses: Weaknesses = {}): ServiceSystem<ReturnType<typeof start>, string> => ({
  name: 'replicated-writes',
  nodes: NODES,
  async start(env) {
    for await (const _ of env.storage.load());
    return start(env, weaknesses);
  },
  workload: {
    next: (_random, _client, count) => (count % 2 === 0 ? 'write' : 'read'),
    describe: (f) => ({ f }),
    ask: async (service, f) => ({ type: f === 'read' || (await service.write()) ? 'ok' : 'info' }),
  },
});
