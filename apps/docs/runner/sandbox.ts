/**
 * Runs untrusted code, such as that of a shared link.
 *
 *     page ──► sandboxed frame ──► worker
 *       ▲                            │
 *       └──────── JSON text ─────────┘
 *
 * - The frame lacks `allow-same-origin`, so it and its worker have an opaque origin, without the site's storage.
 * - The code runs only in the worker, which has no DOM and cannot block the page. Removing the frame ends it.
 * - The frame's policy forbids all requests. A worker from a `blob:` URL inherits that policy:
 *   https://github.com/w3c/webappsec/commit/63534a54245df586bf02d44ceab07e6611450d15
 *
 * The code can forge the worker's messages, so callers must show their contents only as text.
 */
import BUNDLES from 'virtual:sandbox';
import { withBase } from 'vitepress';
import { type Failure, MAX_MESSAGE_LENGTH } from './messages.ts';

const FRAME = `<!doctype html>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob:">
<script>
let worker;
onmessage = ({ source, data, ports }) => {
  if (source !== parent || worker) return;
  worker = new Worker(URL.createObjectURL(new Blob([data.worker], { type: 'text/javascript' })));
  worker.postMessage(data, ports);
};
</script>`;

const texts = new Map<string, string>();

async function textOf(name: string): Promise<string> {
  if (!texts.has(name)) {
    const response = await fetch(withBase(BUNDLES.get(name)!.url));
    if (!response.ok) throw new Error(`status ${response.status}`);
    texts.set(name, await response.text());
  }
  return texts.get(name)!;
}

/** Returns the text of these bundles and of all that they require. The worker reports an import of an unknown name. */
async function loadBundles(names: readonly string[]): Promise<Record<string, string>> {
  const all = new Set(names.filter((name) => BUNDLES.has(name)));
  for (const name of all) for (const required of BUNDLES.get(name)!.requires) all.add(required);
  return Object.fromEntries(await Promise.all(Array.from(all, async (name) => [name, await textOf(name)])));
}

export class Sandbox<Request, Event> {
  private readonly frame = document.createElement('iframe');
  private readonly channel = new MessageChannel();
  private isClosed = false;

  /**
   * @param main - The bundle that handles requests.
   * @param code - A text that names all packages that the sandbox will import.
   */
  constructor(
    main: 'program' | 'playground' | 'course' | 'lab',
    code: string,
    onEvent: (event: Event | Failure) => void,
  ) {
    const fail = (text: string): void => {
      if (!this.isClosed) onEvent({ type: 'failure', text, line: null });
    };
    this.channel.port1.onmessage = ({ data }) => {
      try {
        if (typeof data !== 'string' || data.length > MAX_MESSAGE_LENGTH) throw new RangeError('it is too large');
        onEvent(JSON.parse(data));
      } catch (error) {
        fail(`The result cannot be shown (${error}).`);
      }
    };
    const packages = Array.from(code.matchAll(/@dsys\/([\w-]+)/g), (match) => match[1]!);
    this.start([main, 'worker', ...packages]).catch(() =>
      fail('The packages could not be loaded. Try again, or copy your changes and reload the page.'),
    );
  }

  /** Requests wait until the worker has started. */
  send(request: Request): void {
    this.channel.port1.postMessage(request);
  }

  /** Ends the code, even in an endless loop. No event follows. */
  close(): void {
    this.isClosed = true;
    this.channel.port1.onmessage = null;
    this.channel.port1.close();
    this.frame.remove();
  }

  private async start(names: readonly string[]): Promise<void> {
    const bundles = await loadBundles(names);
    if (this.isClosed) return;
    const { frame, channel } = this;
    frame.sandbox.add('allow-scripts');
    frame.style.display = 'none';
    frame.srcdoc = FRAME;
    // An opaque origin has no name, so the target must be `*`.
    frame.onload = () => frame.contentWindow?.postMessage(bundles, '*', [channel.port2]);
    document.body.append(frame);
  }
}
