import { QUEUE_FRAMES, type State } from './delivery.ts';

const CALLS = {
  deliver: 'network.deliver({ limit: 1 });',
  cut: "network.cut('A', 'B');",
  reconnect: 'network.heal();',
};

/** Returns a program that repeats the run. */
export function codeOf({ actions, results }: State): string {
  let sent = 0;
  const lines = actions.map((action) => {
    if (action !== 'send') return CALLS[action];
    sent++;
    return `a.send('B', Uint8Array.of(${sent})); // '${results[sent - 1]}'`;
  });
  return `import { memoryNetwork } from '@dsys/transport';

const network = memoryNetwork({
  delivery: 'manual',
  maxQueueFrames: ${QUEUE_FRAMES},
});
const [a, b] = [network.join('A'), network.join('B')];
b.receive((from, frame) => console.log(frame[0]));

${lines.join('\n')}`.trimEnd();
}
