/** A node in a worker, with a port to each peer. The page sends `add` or `read`, and receives the count or null. */
import { RaftNode } from '@dsys/raft/driver';
import { openMessagePorts } from '@dsys/transport/message-port';
import { openMemory } from '@dsys/wal';

interface Beginning {
  readonly id: string;
  readonly ids: readonly string[];
  readonly ports: readonly MessagePort[];
}

let count = 0;
let node: Promise<RaftNode> | undefined;

function begin({ id, ids, ports }: Beginning): Promise<RaftNode> {
  const transport = openMessagePorts({ self: id });
  for (const port of ports) transport.connect(port);
  return RaftNode.bootstrap({
    cluster: 'workers',
    id,
    members: ids.map((member) => ({ id: member })),
    transport,
    storage: openMemory(),
    stateMachine: {
      apply: (entries) => entries.map(() => Uint8Array.of(++count)),
      async *snapshot() {
        yield Uint8Array.of(count);
      },
      async restore(chunks) {
        for await (const [value] of chunks) count = value!;
      },
    },
  });
}

async function answer(question: 'add' | 'read'): Promise<number | null> {
  const running = (await node)!;
  if (question === 'read') return (await running.read()).outcome === 'readable' ? count : null;
  const result = await running.propose(new Uint8Array(0));
  return result.outcome === 'applied' ? result.answer[0]! : null;
}

addEventListener('message', ({ data }: MessageEvent<Beginning | 'add' | 'read'>) => {
  if (typeof data === 'object') node = begin(data);
  else void answer(data).then((said) => postMessage(said));
});
