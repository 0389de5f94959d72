/** One cluster of the playground, and its client. Time is virtual, and passes only in `start` and `step`. */
import { type Clock, ManualClock } from '@dsys/core/driver';
import { describeError } from '../../../runner/worker/evaluate.ts';
import { type Action, type Call, LATENCY_MS, type ProtocolName, type View } from '../model.ts';
import { type Client, startCluster } from './clusters.ts';
import { type Definition, describeValue, shorten } from './definition.ts';
import { Members } from './members.ts';
import { Network } from './network.ts';

const CALL_TIMEOUT_MS = 15_000;
const START_TIMEOUT_MS = 30_000;
/** A step ends after this time, even if nothing has happened. */
const MAX_STEP_MS = 250;
/** Time for which the cluster runs after a result, so that all members apply the call. */
const AFTER_CALL_MS = 100;
/** Time for which the cluster runs after a fault or its end. It allows for an election, and for catching up. */
const AFTER_FAULT_MS = 1_500;
/** Maximum time for which it runs on while a member catches up. An idle PBFT replica takes seconds to notice that it lags. */
const MAX_CATCH_UP_MS = 15_000;
const MAX_LISTED = 50;
/** A command that does nothing. It opens the client's session, so that the first call costs the same as later ones. */
const WARM_UP = '$warmUp';

export class Session {
  private readonly clock = new ManualClock();
  private readonly network = new Network();
  private readonly calls: Call[] = [];
  private readonly log: string[] = [];
  private definition!: Definition;
  private members!: Members;
  private client!: Client;
  private warning: string | null = null;
  private hasHadFault = false;
  private startedMs = 0;
  private runUntilMs = 0;

  async start(given: Definition, protocol: ProtocolName): Promise<View> {
    const { clock, network } = this;
    const service = { ...given.service, commands: { ...given.service.commands, [WARM_UP]: () => undefined } };
    this.definition = { ...given, service };
    clock.suspend(Date.now()); // This sets the wall clock, which commands see as `this.now`.

    const starting = startCluster(protocol, {
      ...service,
      clock: withoutControls(clock),
      intercept: network.intercept,
      timeoutMs: CALL_TIMEOUT_MS,
      log: (level, message, fields) => {
        const hasReturnedState = Object(fields).code === 'returned-state';
        if (hasReturnedState) this.warning = `${shorten(message.split(/(?<=\.) /)[0]!)} The log below has the details.`;
        if (level === 'error' || hasReturnedState || (level === 'debug' && 'command' in Object(fields))) {
          this.print(`${message} ${describeValue(fields)}`);
        }
      },
    });

    const cluster = await this.runUntil(starting);
    this.client = (await this.runUntil(cluster.connect())) as Client;
    await this.runUntil(this.client.call[WARM_UP]!());
    await this.runUntil(new Promise<void>((resolve) => clock.wakeAfter(AFTER_FAULT_MS, resolve)));
    network.typeOf = cluster.typeOf;
    this.members = new Members(cluster, protocol, this.definition, (text) => this.print(text));
    this.startedMs = clock.now();
    return this.view();
  }

  /** Applies the actions, and runs until there is something new to show. */
  async step(actions: readonly Action[]): Promise<View> {
    const summary = (): string => JSON.stringify([this.members.view(), this.calls]);
    const before = summary();
    const endMs = this.clock.now() + MAX_STEP_MS;
    await this.hop();

    for (const action of actions) {
      this.apply(action);
      await this.settle();
    }

    const isUneventful = (): boolean =>
      this.network.inFlight.every(({ isRoutine }) => isRoutine) && summary() === before;
    while (this.clock.now() < endMs && isUneventful()) await this.hop();
    return this.view();
  }

  print(text: string): void {
    if (this.log.push(shorten(text)) > MAX_LISTED) this.log.shift();
  }

  private apply(action: Action): void {
    this.warning = null;
    this.network.repliers.clear();
    if (action.type === 'call') return void this.call(action);

    this.hasHadFault = true;
    this.runFor(AFTER_FAULT_MS);
    const { cutLinks } = this.network;
    if (action.type !== 'toggle-link') {
      void this.members.change(action.type, action.id);
    } else if (cutLinks.has(action.link)) {
      cutLinks.delete(action.link);
    } else {
      cutLinks.add(action.link);
    }
  }

  private async call({ name, isQuery, args }: Extract<Action, { type: 'call' }>): Promise<void> {
    const text = shorten(`${name}(${args})`);
    const index = this.calls.push({ text, outcome: 'pending', result: '', cost: null }) - 1;
    const { total } = this.network;
    const before = { ...total, ms: this.clock.now() };
    try {
      const values = await this.definition.evaluateArguments(args).catch((error: unknown) => {
        throw new TypeError(`The arguments must be JavaScript, such as 'alice', 30 (${describeError(error)})`);
      });
      const result = describeValue(await this.client[isQuery ? 'query' : 'call'][name]!(...values));
      const cost = {
        messages: total.messages - before.messages,
        bytes: total.bytes - before.bytes,
        ms: this.clock.now() - before.ms,
        isAfterFault: this.hasHadFault,
      };
      this.calls[index] = { text, outcome: 'returned', result, cost };
    } catch (error) {
      this.calls[index] = { text, outcome: 'failed', result: shorten(describeError(error)), cost: null };
    }

    this.runFor(AFTER_CALL_MS);
    this.clock.wakeAfter(AFTER_CALL_MS, () => {
      if (this.members.checkIfDiverged()) this.runFor(AFTER_FAULT_MS);
    });
  }

  private runFor(ms: number): void {
    this.runUntilMs = Math.max(this.runUntilMs, this.clock.now() + ms);
  }

  private async hop(): Promise<void> {
    this.clock.stall(LATENCY_MS);
    this.network.deliver();
    this.clock.fire();
    await this.settle();
  }

  private async settle(): Promise<void> {
    do {
      await nextTask();
    } while (this.clock.turn() > 0);
  }

  private async runUntil<T>(task: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([task]).then(() => (isSettled = true));
    while (!isSettled) {
      if (this.clock.now() > START_TIMEOUT_MS) throw new Error(`The cluster did not start. ${this.log.at(-1) ?? ''}`);
      await this.hop();
    }
    return task;
  }

  private view(): View {
    const { clock, network, calls } = this;
    const members = this.members.view();
    const isCatchingUp = network.cutLinks.size === 0 && members.some(({ agreement }) => agreement === 'behind');
    const idleAtMs = this.runUntilMs + (isCatchingUp ? MAX_CATCH_UP_MS : 0);
    const isIdle = clock.now() >= idleAtMs && calls.every(({ outcome }) => outcome !== 'pending');
    return {
      type: 'view',
      timeMs: clock.now() - this.startedMs,
      isIdle,
      operations: this.definition.operations,
      members,
      cutLinks: [...network.cutLinks],
      messages: isIdle ? [] : network.inFlight.slice(0, MAX_LISTED),
      calls: calls.slice(-MAX_LISTED),
      log: [...this.log],
      warning: this.warning,
      repliers: [...network.repliers].sort(),
    };
  }
}

/**
 * A test cluster advances a `ManualClock` by itself while a member starts. The network delivers only in `hop`, so the
 * members would miss each other's heartbeats for as long as the page waits between two steps.
 */
const withoutControls = (clock: ManualClock): Clock => ({
  now: () => clock.now(),
  wallNow: () => clock.wallNow(),
  wakeAfter: (delayMs, wake) => clock.wakeAfter(delayMs, wake),
  nextTurn: (turn) => clock.nextTurn(turn),
});

/** Resolves after all pending promises, however long their chains are. Unlike a timer, it has no minimum delay. */
function nextTask(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = () => {
      port1.close();
      resolve();
    };
    port2.postMessage(null);
  });
}
