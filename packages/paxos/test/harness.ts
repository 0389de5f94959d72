/** The scenario harness for single-decree Paxos. */
import { Scenario, textOf } from '@dsys/scenario-kit';
import { type PaxosCore, type PaxosCoreOptions, type PaxosInstance, type PaxosTypes, paxos } from '../src/index.ts';

export { textOf };

export class Harness extends Scenario<PaxosTypes, PaxosCore> {
  constructor(
    instance: Partial<PaxosInstance> = {},
    options: PaxosCoreOptions = {},
    release?: ReturnType<typeof paxos>,
  ) {
    const { acceptors = ['n1', 'n2', 'n3'], proposers = acceptors, learners = acceptors } = instance;
    super(release ?? paxos({ name: 'test', ...instance, acceptors }), options);
    this.join(...new Set([...acceptors, ...proposers, ...learners]));
  }

  /** Fires the node's timer if it is due, without advancing the clock. */
  override wake(id: string, at: number = this.now): void {
    super.wake(id, at);
  }

  /** Advances the clock until the node starts its next ballot. */
  nextBallot(id: string): void {
    const { attempt } = this.state(id);
    while (this.state(id).attempt!.ballot === attempt!.ballot) this.wake(id, this.deadline(id));
  }

  /** The distinct decisions that nodes have learned. */
  get decisions(): string[] {
    const known = [...this.nodes.keys()].flatMap((id) => this.state(id).saved.chosen ?? []);
    return [...new Set(known.map(textOf))];
  }
}
