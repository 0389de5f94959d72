/** Three workers, connected pairwise by message channels. The leader is terminated, and the others keep counting. */
const PAUSE_MS = 10;

async function countInWorkers(source: string): Promise<{ readonly counted: number[]; readonly read: number[] }> {
  const url = URL.createObjectURL(new Blob([source], { type: 'text/javascript' }));
  const ids = ['n1', 'n2', 'n3'];
  const workers = new Map(ids.map((id) => [id, new Worker(url)]));
  const channels = ids.map(() => new MessageChannel()); // From each worker to the next.
  for (const [i, [id, worker]] of [...workers].entries()) {
    const ports = [channels[i]!.port1, channels[(i + 2) % 3]!.port2];
    worker.postMessage({ id, ids, ports }, ports);
  }

  /** Tries the workers in turn until one succeeds. */
  async function ask(question: 'add' | 'read', of: Iterable<string>): Promise<{ id: string; count: number }> {
    for (;;) {
      for (const id of of) {
        const worker = workers.get(id)!;
        const count = await new Promise<number | null>((resolve) => {
          worker.onmessage = ({ data }) => resolve(data as number | null);
          worker.postMessage(question);
        });
        if (count !== null) return { id, count };
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  const first = await ask('add', ids);
  const second = await ask('add', ids);
  workers.get(second.id)!.terminate();
  const left = ids.filter((id) => id !== second.id);
  const third = await ask('add', left);
  const read = [];
  for (const id of left) read.push((await ask('read', [id])).count);
  return { counted: [first.count, second.count, third.count], read };
}

Object.assign(globalThis, { countInWorkers });
