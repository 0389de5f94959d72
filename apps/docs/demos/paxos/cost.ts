/**
 * Measures the cost of one decision by running the protocols on three simulated nodes, delivering messages in rounds.
 * Paxos is compared with Raft, both with an established leader and with an election first.
 */
import type { Protocol, ProtocolTypes } from '@dsys/core';
import { paxos } from '@dsys/paxos';
import { raft } from '@dsys/raft';
import { named, type System, World } from '@dsys/sim';

const NODES = ['n1', 'n2', 'n3'];

/** Counted until the client of n1 receives its response. */
export interface Cost {
  readonly way: string;
  readonly messages: number;
  readonly roundTrips: number;
}

class Counted<V extends ProtocolTypes> {
  private readonly world: World<V, string>;
  private messages = 0;
  private rounds = 0;

  constructor(protocol: Protocol<V>, options: V['options']) {
    const system: System<V, string> = {
      name: protocol.name,
      protocol,
      nodes: NODES,
      options: () => options,
      workload: {
        next: () => 'red',
        describe: (value) => ({ f: 'propose', value }),
        input: (value, ref) => ({ type: 'propose', commands: [{ ref, bytes: new TextEncoder().encode(value) }] }),
        outcome: (_value, { outcome }) => ({ type: outcome === 'chosen' || outcome === 'applied' ? 'ok' : 'fail' }),
      },
    };
    this.world = new World(system, { network: 'bag', fused: true, budget: { drops: 100 } }).boot();
    this.lose(); // Nodes that have just started ask each other for news.
  }

  /** n1 stands for election, and leads once it has the others' votes. */
  elect(): this {
    this.world.perform(named({ type: 'timeout', node: 'n1' }));
    while (this.rounds < 2) this.round();
    return this;
  }

  /** Delivers all in-flight messages without counting them. */
  settle(): this {
    while (this.world.network.inOrder().length > 0) this.round();
    this.messages = 0;
    this.rounds = 0;
    return this;
  }

  decide(way: string): Cost {
    this.world.perform(named({ type: 'ask', node: 'n1', client: 1, op: 'red' }));
    while (!this.world.history().some(({ type }) => type === 'ok')) this.round();
    return { way, messages: this.messages, roundTrips: this.rounds / 2 };
  }

  private lose(): void {
    for (const { id } of this.world.network.inOrder()) this.world.perform(named({ type: 'drop', frame: id }));
  }

  private round(): void {
    const arriving = this.world.network.inOrder().map(({ id }) => id);
    if (arriving.length === 0) throw new Error('no message is in flight');
    for (const frame of arriving) this.world.perform(named({ type: 'deliver', frame }));
    this.messages += arriving.length;
    this.rounds++;
  }
}

/** One row for each way to decide. */
export function costs(): Cost[] {
  const voters = NODES.map((id) => ({ id, incarnation: 1, address: id }));
  const initial = { bootstrap: { voters, outgoing: null, learners: [] }, preVote: false };
  const led = () => new Counted(raft({ cluster: 'cost' }), initial).elect();
  return [
    new Counted(paxos({ name: 'cost', acceptors: NODES }), {}).decide('Paxos'),
    new Counted(paxos({ name: 'cost', acceptors: NODES, fast: true }), {}).decide('Paxos, fast round'),
    led().settle().decide('Raft, with a leader'),
    led().decide('Raft, electing one first'),
  ];
}
