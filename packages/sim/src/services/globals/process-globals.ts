import { split } from '@dsys/core';
import type { Lane, NodeId } from '@dsys/transport';
import { RealWorldError } from '../sandbox.ts';
import type { ServiceEnv } from '../system.ts';
import type { Carrier } from '../transport.ts';
import { type ProcessContext, runIn } from './context.ts';
import { fetchOf, loadFetchClasses } from './fetch.ts';
import { type EndpointHost, HttpEndpoint } from './http-endpoint.ts';
import { isHttpFrame } from './http-messages.ts';
import { dispatch, intercept } from './interception.ts';
import { randomnessOf } from './randomness.ts';
import { clocksOf, timersOf } from './time.ts';

const LOOPBACK_NAMES = ['localhost', '127.0.0.1', '[::1]'];

/** What the simulated globals need from their node. */
export interface GlobalsHost {
  readonly carrier: Carrier;
  /** The reading of the node's clock when the run started. */
  readonly runStartMs: number;
  /** Fails the run, even if the service catches the error. */
  escaped(error: Error): void;
  /** Stops virtual time until real work has finished. */
  waitFor(work: Promise<unknown>): void;
}

/** The simulated clocks, timers, randomness and `fetch` of one service process. They end with its `env`. */
export class ProcessGlobals {
  readonly #env: ServiceEnv;
  readonly #host: GlobalsHost;
  readonly #endpoint: HttpEndpoint;
  readonly #context: ProcessContext;

  constructor(env: ServiceEnv, host: GlobalsHost, serve: EndpointHost['serve']) {
    this.#env = env;
    this.#host = host;
    this.#endpoint = new HttpEndpoint({
      clock: env.clock,
      random: split(env.random, 'connections'),
      send: (to, frame, lane) => this.#send(to, frame, lane),
      serve,
    });

    const implementations = {
      ...clocksOf(env.clock, host.runStartMs),
      ...timersOf(env.clock),
      ...randomnessOf(split(env.random, 'globals')),
      fetch: fetchOf(this.#endpoint, (hostname) => this.#resolve(hostname)),
    };

    this.#context = { node: env.id, caught: host.escaped, waitFor: host.waitFor, implementations };
    loadFetchClasses();
    intercept(Object.keys(implementations));
  }

  /** Runs code with these globals, and adds the names of those that it calls to `used`. */
  run<T>(code: () => T, used?: Set<string>): T {
    return runIn(used === undefined ? this.#context : { ...this.#context, used }, code);
  }

  /** Handles a frame, or returns false if it is for `env.transport`. */
  arrive(from: NodeId, frame: Uint8Array): boolean {
    if (!isHttpFrame(frame)) return false;
    this.#endpoint.arrive(from, frame);
    return true;
  }

  #send(to: NodeId, frame: Uint8Array, lane: Lane): void {
    const { id, clock, signal } = this.#env;
    if (signal.aborted) return;
    if (to === id) {
      clock.setTimer(1, () => this.#endpoint.arrive(id, frame));
    } else {
      this.#host.carrier.carry(to, frame, lane, () => undefined);
    }
  }

  #resolve(hostname: string): NodeId {
    const { peers } = this.#host.carrier;
    const node = peers.find((id) => id.toLowerCase() === hostname);
    if (node !== undefined) return node;
    if (LOOPBACK_NAMES.includes(hostname)) return this.#env.id;
    const alternative = `one of the hosts ${peers.join(', ')}, or add a node with that name`;
    const error = new RealWorldError(`fetch to ${hostname}`, alternative, this.#env.id, dispatch);
    this.#host.escaped(error);
    throw error;
  }
}
