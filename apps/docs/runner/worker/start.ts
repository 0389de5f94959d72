/** The script of the sandbox's worker. It links the bundles of `.vitepress/sandbox-bundles.ts`, and calls `main`. */
import type { Main } from '../messages.ts';

const entries = new Map<string, () => unknown>();

function load(specifier: string): unknown {
  const entry = entries.get(specifier);
  if (entry !== undefined) return entry();
  const remedy = entries.has(`${specifier}-testing`)
    ? `It needs Node.js. Use the in-memory cluster of '${specifier}-testing'.`
    : 'Check the spelling. Only the @dsys entry points that work in browsers are available here.';
  throw new Error(`Cannot import '${specifier}'. ${remedy}`);
}

self.onmessage = ({ data: { worker: _, ...bundles }, ports: [port] }: MessageEvent<Record<string, string>>) => {
  const send = (event: unknown): void => port!.postMessage(JSON.stringify(event));
  try {
    for (const code of Object.values(bundles)) {
      const exported: Record<string, () => unknown> = {};
      new Function('exports', 'require', code)(exported, load);
      for (const [specifier, entry] of Object.entries(exported)) entries.set(specifier, entry);
    }
    const onRequest = (load('main') as { main: Main<unknown, unknown> }).main({ send, load });
    port!.onmessage = ({ data }) => onRequest(data);
  } catch (error) {
    send({ type: 'failure', text: `This browser cannot run the packages (${error}).`, line: null });
  }
};
