/**
 * Keeps a client's configuration current. The client has one long poll open at each replica, for the transition that
 * ends its epoch. A transition proves itself, so one honest replica is enough.
 */
import type { NodeId, RequestReply } from '@dsys/transport';
import type { Cluster } from '../cluster.ts';
import { decodeAs, TRANSITION } from '../codec/reconfiguration.ts';
import { checkHistory, isValidTransition } from '../keys/history.ts';
import { nextCluster } from '../reconfiguration/change.ts';
import type { Transition } from '../reconfiguration/types.ts';
import { decodeReply, encodeWatch } from './wire-format.ts';

/** A client's verified history, and the configuration that it leads to. */
export class ConfigurationWatch {
  current: Cluster;
  history: readonly Transition[];
  /** Called after each change. */
  readonly listeners: Set<() => void> = new Set();
  private readonly polls = new Map<NodeId, { abort(): void }>();

  /** Throws `InvalidHistory`. */
  constructor(initial: Cluster, given: readonly Transition[]) {
    ({ current: this.current, history: this.history } = checkHistory(initial, given));
  }

  /** Replaces the polls at all replicas. */
  pollAll(calls: RequestReply): void {
    for (const poll of this.polls.values()) poll.abort();
    this.polls.clear();
    for (const id of this.current.ids) this.poll(calls, id);
  }

  /** Replaces the poll at one replica. A poll that fails is not repeated. */
  poll(calls: RequestReply, id: NodeId): void {
    if (!this.current.ids.includes(id)) return;

    this.polls.get(id)?.abort();
    const poll = new AbortController();
    this.polls.set(id, poll);

    void calls
      .request(id, encodeWatch(this.current.epoch), { signal: poll.signal })
      .then((bytes) => {
        const reply = decodeReply(bytes);
        if (reply.type !== 'result') return;
        const transition = decodeAs(TRANSITION, reply.bytes);
        if (!isValidTransition(this.current, transition)) return;
        this.current = nextCluster(this.current, transition);
        this.history = [...this.history, transition];
        this.pollAll(calls);
        for (const listener of [...this.listeners]) listener();
      })
      .catch(() => undefined);
  }
}
