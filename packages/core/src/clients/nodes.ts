import { outOfRange, wrongType } from '@dsys/codec';
import type { Reply } from './wire-format.js';

/** Most nodes that a client learns of from other nodes. */
const MAX_LEARNED = 100;
/** Most hints in a row that a client follows at once: two nodes that name each other must not make it spin. */
const MAX_HINTS = 3;

/**
 * The nodes of a cluster, and which of them to ask next: the node that answered last, or that it named, then the others
 * in turn.
 */
export class Nodes {
  private readonly urls: Map<string, string>;
  private readonly given: number;
  private readonly mayLearn: boolean;
  private favourite: string;
  private isHinted = false;
  private hints = 0;

  constructor(nodes: Readonly<Record<string, string>>, mayLearn: boolean) {
    if (typeof nodes !== 'object' || nodes === null) throw wrongType('nodes', 'an object of ids and URLs', nodes);
    this.urls = new Map(Object.entries(nodes));
    for (const [id, url] of this.urls) if (typeof url !== 'string') throw wrongType(`nodes.${id}`, 'a URL', url);
    const [first] = this.urls.keys();
    if (first === undefined) throw outOfRange('nodes', 'one node or more', 0);
    this.favourite = first;
    this.given = this.urls.size;
    this.mayLearn = mayLearn;
  }

  /** The node to ask now. */
  next(): { readonly id: string; readonly url: string } {
    return { id: this.favourite, url: this.urls.get(this.favourite)! };
  }

  /** This node gave no answer. When many requests fail together, only the first moves on to the next node. */
  failed(id: string): void {
    if (id !== this.favourite) return;
    const ids = [...this.urls.keys()];
    this.favourite = ids[(ids.indexOf(id) + 1) % ids.length]!;
  }

  /**
   * This node does not lead. A hint to a node that the client was not given is followed only where the hinting node has
   * proved its identity.
   */
  sentTo(from: string, { leader, url }: Extract<Reply, { type: 'elsewhere' }>): void {
    if (from !== this.favourite) return;
    if (leader !== null && url !== null && this.mayLearn && !this.urls.has(leader) && /^https:/i.test(url)) {
      if (this.urls.size < this.given + MAX_LEARNED) this.urls.set(leader, url);
    }
    if (leader === null || leader === from || !this.urls.has(leader)) return this.failed(from);
    this.favourite = leader;
    this.isHinted = this.hints++ < MAX_HINTS;
  }

  /** Whether the next node was named by another, and may be asked at once. */
  takeHint(): boolean {
    const { isHinted } = this;
    this.isHinted = false;
    if (!isHinted) this.hints = 0;
    return isHinted;
  }
}
