import { BrandedError } from '@dsys/codec';
import type { NodeId, SendResult, Transport } from '../transport.ts';

/**
 * A set of connected nodes for one conformance test. Tests open node `a` first and send only between `a` and the
 * others, so a star topology is sufficient. Omit the optional methods that your transport cannot support.
 */
export interface TransportHarness {
  /** Opens a node with this ID. Resolves when it is connected to `a`. */
  open(id: NodeId): Promise<Transport>;
  /** Waits one step, so that in-flight frames make progress. For real sockets, wait a few milliseconds. */
  pass(): Promise<void>;
  /** Upper bounds on the bytes and frames buffered between two nodes on one lane, including kernel buffers. */
  readonly mostWaiting: { readonly bytes: number; readonly frames: number };
  /** Pauses or resumes reading on a node. */
  stall?(id: NodeId, isStalled: boolean): void | Promise<void>;
  /** Disconnects two nodes until `heal`. Resolves when both have detected it. */
  cut?(a: NodeId, b: NodeId): void | Promise<void>;
  /** Reconnects two nodes, or allows them to reconnect. Resolves when both are connected. */
  heal?(a: NodeId, b: NodeId): void | Promise<void>;
  /** The addresses of the open nodes, for `setPeers`. */
  addresses?(): ReadonlyMap<NodeId, string>;
  /**
   * Opens a node that presents the ID `claimed` with another node's credentials. Resolves when it has been admitted or
   * rejected.
   */
  openImpostor?(claimed: NodeId): Promise<Transport>;
  /**
   * Opens a node with the given incarnation and boot count. Its ID may already be in use. Resolves when it has been
   * admitted or rejected.
   */
  openLife?(id: NodeId, life: { readonly incarnation: number; readonly boot: number }): Promise<Transport>;
  /** Closes all open nodes. Called after each test, even if it failed. */
  dispose?(): void | Promise<void>;
}

/** The optional methods of a harness. */
export type HarnessAbility = 'stall' | 'cut' | 'heal' | 'addresses' | 'openImpostor' | 'openLife';

/** Thrown when a transport violates the delivery contract. */
export class ConformanceError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/transport ConformanceError';
  override readonly name = 'ConformanceError';
  /**
   * The implementation failed a conformance test. Fix the behaviour that the message describes, and run that test
   * again.
   */
  readonly code = 'not-conformant';
}

/** Fails the test with the given guarantee unless `condition` is true. */
export function holds(condition: boolean, guarantee: string, found = ''): asserts condition {
  if (!condition) {
    throw new ConformanceError(`the transport violates the guarantee: ${guarantee}${found === '' ? '' : `; ${found}`}`);
  }
}

/** Number of steps to wait for an expected event, and for an event that must not occur. */
const TIMEOUT_STEPS = 2000;
const SETTLE_STEPS = 20;

/**
 * Waits until `condition` returns true, or fails. The timeout restarts whenever `progress` changes, so a slow machine
 * does not fail the test.
 */
export async function until(
  harness: TransportHarness,
  condition: () => boolean,
  guarantee: string,
  progress: () => number = () => 0,
): Promise<void> {
  let before = progress();
  for (let still = 0; still < TIMEOUT_STEPS && !condition(); still++) {
    await harness.pass();
    const now = progress();
    if (now !== before) still = 0;
    before = now;
  }
  holds(condition(), guarantee, `timed out after ${TIMEOUT_STEPS} steps`);
}

/** Waits long enough for all in-flight frames to arrive. */
export async function settle(harness: TransportHarness): Promise<void> {
  for (let i = 0; i < SETTLE_STEPS; i++) await harness.pass();
}

/** Returns whether the promise resolves before the timeout. */
export async function resolves(harness: TransportHarness, promise: Promise<unknown>): Promise<boolean> {
  let isDone = false;
  void promise.then(() => (isDone = true));
  for (let i = 0; i < TIMEOUT_STEPS && !isDone; i++) await harness.pass();
  return isDone;
}

/** Creates a verifiable frame: four bytes of `number`, then a pattern derived from it. */
export function numbered(number: number, byteCount: number): Uint8Array {
  const frame = new Uint8Array(byteCount);
  for (let i = 0; i < byteCount; i++) frame[i] = i < 4 ? number >>> (8 * i) : (number * 31 + i * 7) & 0xff;
  return frame;
}

/** Formats a `numbered` frame as `number/length`, with the offset of any corruption. */
export function describeFrame(frame: Uint8Array): string {
  const { length } = frame;
  if (length < 4) return `${frame.join(' ')}/${length}`;
  const number = frame[0]! | (frame[1]! << 8) | (frame[2]! << 16) | (frame[3]! << 24);
  for (let i = 4; i < length; i++) {
    if (frame[i] !== ((number * 31 + i * 7) & 0xff)) return `${number}/${length} altered at byte ${i}`;
  }
  return `${number}/${length}`;
}

/** Collects the frames that a node receives from now on, as `from number/length`. */
export function inbox(transport: Transport): string[] {
  const received: string[] = [];
  transport.receive((from, frame) => received.push(`${from} ${describeFrame(frame)}`));
  return received;
}

/** Sends a frame, and waits while the queue is full. */
export async function sendWhenPossible(
  harness: TransportHarness,
  transport: Transport,
  to: NodeId,
  frame: Uint8Array,
  lane?: 'control' | 'bulk',
): Promise<void> {
  let result = transport.send(to, frame, lane);
  for (let i = 0; i < TIMEOUT_STEPS && result === 'full'; i++) {
    holds(await resolves(harness, transport.writable(to, lane)), 'writable resolves once the peer has read');
    result = transport.send(to, frame, lane);
  }
  holds(result === 'queued', 'send to a connected peer returns queued or full', `it was ${result}`);
}

/**
 * Sends the same frame until the queue is full, and returns how many were accepted. Fails if the transport accepts more
 * frames than its bounds allow.
 */
export async function fill(
  harness: TransportHarness,
  transport: Transport,
  to: NodeId,
  frame: Uint8Array,
  lane?: 'control' | 'bulk',
): Promise<number> {
  const { bytes, frames } = harness.mostWaiting;
  const maxFrames = Math.min(frames, Math.ceil(bytes / Math.max(1, frame.length))) + 1;
  let taken = 0;

  // The queue drains into kernel buffers at first. It counts as full once several steps free no capacity.
  for (let idleSteps = 0; idleSteps < 5; idleSteps++) {
    let result: SendResult = 'queued';
    for (; taken <= maxFrames; taken++) {
      result = transport.send(to, frame, lane);
      if (result !== 'queued') break;
      idleSteps = 0;
    }
    holds(taken <= maxFrames, 'the queue for a stalled peer is bounded in bytes and in frames');
    holds(result === 'full', 'send returns full when the queue is full', `send returned ${result}`);
    await harness.pass();
  }

  return taken;
}
