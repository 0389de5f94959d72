import { hideProperties, maskArgument, outOfRange, wrongType } from '@dsys/codec';
import type { RedirectRule } from './redirects.ts';
import type { Reply } from './wire-format.ts';

/** Maximum number of nodes that a client discovers through redirects. */
const MAX_LEARNED = 100;
/**
 * Maximum number of consecutive redirects without backoff, so that two nodes that name each other cause no busy loop.
 */
const MAX_HINTS = 3;

/**
 * Chooses the node for the next attempt: the one that last responded or was named as leader, then the others
 * round-robin.
 */
export class Nodes {
  private readonly urls: Map<string, string>;
  private readonly given: ReadonlySet<string>;
  private readonly mayFollow: RedirectRule;
  private preferred: string;
  private isHinted = false;
  private hints = 0;

  constructor(nodes: Readonly<Record<string, string>>, mayFollow: RedirectRule) {
    if (typeof nodes !== 'object' || nodes === null) {
      throw wrongType('nodes', 'an object that maps node IDs to URLs', maskArgument(nodes));
    }
    this.urls = new Map(Object.entries(nodes));
    hideProperties(this, 'urls'); // A URL may contain a password or a token.
    for (const [id, url] of this.urls) if (typeof url !== 'string') throw wrongType(`nodes.${id}`, 'a URL', url);
    const [first] = this.urls.keys();
    if (first === undefined) throw outOfRange('nodes', 'one node or more', 0);
    this.preferred = first;
    this.given = new Set(this.urls.keys());
    this.mayFollow = mayFollow;
  }

  get count(): number {
    return this.urls.size;
  }

  /** The node for the next attempt. */
  next(): { readonly id: string; readonly url: string } {
    return { id: this.preferred, url: this.urls.get(this.preferred)! };
  }

  /** Records a failed attempt. If many requests fail together, only the first advances to the next node. */
  failed(id: string): void {
    if (id !== this.preferred) return;
    const ids = [...this.urls.keys()];
    this.preferred = ids[(ids.indexOf(id) + 1) % ids.length]!;
  }

  /** Whether the client has a URL for this node. */
  has(id: string): boolean {
    return this.urls.has(id);
  }

  /** Handles a redirect. It can add a node or move one that an earlier redirect added, but never a configured node. */
  sentTo(from: string, { leader, url }: Extract<Reply, { type: 'elsewhere' }>): void {
    if (leader !== null && url !== null && !this.given.has(leader)) {
      const hasCapacity = this.urls.has(leader) || this.urls.size < this.given.size + MAX_LEARNED;
      if (hasCapacity && this.mayFollow({ id: leader, url }, this.urls.get(from)!)) this.urls.set(leader, url);
    }
    if (from !== this.preferred) return;
    if (leader === null || leader === from || !this.urls.has(leader)) return this.failed(from);
    this.preferred = leader;
    this.isHinted = this.hints++ < MAX_HINTS;
  }

  /** Returns whether the next node comes from a leader hint, and so needs no backoff. */
  takeHint(): boolean {
    const { isHinted } = this;
    this.isHinted = false;
    if (!isHinted) this.hints = 0;
    return isHinted;
  }
}
