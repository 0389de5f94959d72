/** The base class of test clusters whose nodes run on real drivers, with a clock that only the test advances. */
import { ManualClock } from '@dsys/core/driver';

export class ManualTime {
  readonly clock = new ManualClock();

  /** Advances the clock, and lets the nodes finish the work that has become due. */
  async pass(ms: number): Promise<void> {
    this.clock.advance(ms);
    await this.clock.settle();
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** Advances the clock until the condition holds. Throws after 6 seconds on that clock. */
  async until(condition: () => boolean, what = 'the condition'): Promise<void> {
    for (let turns = 0; !condition(); turns++) {
      if (turns > 3000) throw new Error(`timed out waiting for ${what}`);
      await this.pass(2);
    }
  }

  /** Advances the clock until the promise settles, and returns its result. */
  async during<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const done = work.finally(() => {
      isDone = true;
    });
    done.catch(() => undefined);
    await this.until(() => isDone, 'an answer');
    return done;
  }
}

interface Closable {
  close(): Promise<void>;
}

/** Tracks the running nodes of one class, such as `RaftNode`. */
export class NodeCluster<Node extends Closable & { readonly id: string }> extends ManualTime {
  readonly nodes = new Map<string, Node>();

  /** Adds a node once it has started. If the start fails, closes its transport and storage. */
  protected async keep(parts: { transport: Closable; storage: Closable }, starting: Promise<Node>): Promise<Node> {
    try {
      const node = await starting;
      this.nodes.set(node.id, node);
      return node;
    } catch (error) {
      await parts.transport.close();
      await parts.storage.close();
      throw error;
    }
  }

  async stop(node: Node): Promise<void> {
    this.nodes.delete(node.id);
    await this.during(node.close());
  }

  async close(): Promise<void> {
    await this.during(Promise.all([...this.nodes.values()].map((node) => node.close())));
  }
}
