/** The scenario harness for CASPaxos. A filter's `type` matches a message that has a part of that type. */
import { bytesOf, Scenario, textOf } from '@dsys/scenario-kit';
import {
  type CasCoreOptions,
  type CasMessage,
  type CasPaxosCore,
  type CasTypes,
  casPaxos,
  encodeRequest,
} from '../../src/index.ts';

const append = (value: Uint8Array | null, more: Uint8Array) => new Uint8Array([...(value ?? []), ...more]);

export class Harness extends Scenario<CasTypes, CasPaxosCore> {
  constructor(options: CasCoreOptions = {}, ids = ['n1', 'n2', 'n3']) {
    const members = ids.map((id) => ({ id, address: `at ${id}` }));
    super(casPaxos({ cluster: 'test', members, changes: { append } }), {
      retryMs: { min: 1, max: 1 },
      ...options,
    });
    this.join(...ids);
  }

  /** Returns the addresses that a node has passed to its transport. */
  addresses = (id: string): string[] => this.node(id).peers.map(({ address }) => address);

  /** Requests a change (of key `a` by default) and returns a reference for `outcome`. */
  ask(id: string, change: string, argument = '', key = 'a'): number {
    return this.propose(id, encodeRequest({ key, change, argument: bytesOf(argument) }));
  }

  /** Requests a membership change and returns a reference for `outcome`. A suffix such as `#2` sets the incarnation. */
  change(id: string, names: readonly string[], at = 'at'): number {
    const voters = names.map((voter) => {
      const [name, incarnation = '1'] = voter.split('#');
      return { id: name!, incarnation: Number(incarnation), address: `${at} ${name}` };
    });
    return this.request(id, { type: 'changeMembers', target: { voters } });
  }

  /** Returns the result with its value as text, or `null` if it is pending. */
  outcome(ref: number): string | null {
    const answer = this.answerTo(ref);
    if (answer === undefined) return null;
    if (answer.outcome === 'refused') return answer.reason;
    if (answer.outcome !== 'decided') return answer.outcome;
    return answer.value === null ? 'no value' : textOf(answer.value);
  }

  /** Requests a change and runs everything that needs no timer. */
  done(id: string, change: string, argument = '', key = 'a'): string | null {
    const ref = this.ask(id, change, argument, key);
    this.settle();
    return this.outcome(ref);
  }

  /** Fires this node's timers until the request completes, and returns the result. Only `among` receive messages. */
  answered(id: string, ref: number, among?: readonly string[]): string | null {
    for (let i = 0; i < 10 && this.answerTo(ref) === undefined; i++) {
      this.wake(id);
      this.settle(among);
    }
    return this.outcome(ref);
  }

  protected override hasType({ parts }: CasMessage, type: string): boolean {
    return parts.some((part) => part.type === type);
  }
}
