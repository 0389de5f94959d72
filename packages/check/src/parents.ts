/**
 * The search tree: each state's parent, action and depth, in twelve bytes per state. Action names are interned, because
 * they repeat often.
 */
export class ParentTree {
  private parents: Int32Array = new Int32Array(256);
  private actions: Int32Array = new Int32Array(256);
  private depths: Int32Array = new Int32Array(256);
  private readonly names: string[] = [];
  private readonly numbers = new Map<string, number>();
  private length = 0;

  /** Adds the next state. `parent` is −1 for an initial state. */
  push(parent: number, action: string): void {
    const id = this.length++;
    if (id === this.parents.length) {
      this.parents = grown(this.parents);
      this.actions = grown(this.actions);
      this.depths = grown(this.depths);
    }
    this.parents[id] = parent;
    this.actions[id] = this.numberOf(action);
    this.depths[id] = parent === -1 ? 0 : this.depths[parent]! + 1;
  }

  /** Returns the number of steps from the initial state. */
  depthOf(id: number): number {
    return this.depths[id]!;
  }

  /** Returns the parent, or −1 for an initial state. */
  parentOf(id: number): number {
    return this.parents[id]!;
  }

  /** Returns the action that first reached the state. */
  actionOf(id: number): string {
    return this.names[this.actions[id]!]!;
  }

  /** Returns the interned copy of an action name. */
  nameOf(action: string): string {
    return this.names[this.numberOf(action)]!;
  }

  /** Returns the actions that lead from an initial state to this state. */
  to(id: number): string[] {
    const path: string[] = [];
    for (let at = id; this.parents[at] !== -1; at = this.parents[at]!) path.push(this.actionOf(at));
    return path.reverse();
  }

  private numberOf(action: string): number {
    let number = this.numbers.get(action);
    if (number === undefined) {
      number = this.names.length;
      this.names.push(action);
      this.numbers.set(action, number);
    }
    return number;
  }
}

function grown(numbers: Int32Array): Int32Array {
  const doubled = new Int32Array(numbers.length * 2);
  doubled.set(numbers);
  return doubled;
}
