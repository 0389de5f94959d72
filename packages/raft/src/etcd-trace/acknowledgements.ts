/**
 * The acknowledgements that one follower sends in one term, according to etcd's model.
 *
 * The model acknowledges each AppendEntries once, with all its entries. A real follower also answers a new heartbeat
 * round at once, with the index that was durable before. The trace shows such an extra acknowledgement as lost.
 */
export class ModelAcknowledgements {
  /** The highest index that was acknowledged. */
  highest = 0;
  private readonly inFlight: number[] = [];

  send(index: number): void {
    this.inFlight.push(index);
    this.highest = Math.max(this.highest, index);
  }

  /** Returns whether the arrival of a real acknowledgement belongs in the trace. */
  receive(index: number): boolean {
    const position = this.inFlight.indexOf(index);
    // An acknowledgement of more than the follower received is a bug, which the model must see.
    if (position === -1) return index > this.highest;

    this.inFlight.splice(position, 1);
    return true;
  }
}
