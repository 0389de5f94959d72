/** The routes of a server, and the limits that apply to all of its calls together. */
import type { KvMember } from '../../driver/kv-member.ts';
import { etcdError, GrpcError, STALLED_MEMBER, Status } from '../grpc/index.ts';
import { grpcPathOf, METHODS, type MessageName, type MethodName } from '../proto/index.ts';
import type { BufferBudget } from './buffer-budget.ts';
import { GrpcMetrics, type MethodMetrics } from './grpc-metrics.ts';
import type { Handlers } from './handlers.ts';
import type { Limits } from './options.ts';

export interface Route {
  readonly method: MethodName;
  readonly request: MessageName;
  readonly response: MessageName;
  readonly kind: 'unary' | 'stream' | 'duplex';
  readonly handler: unknown;
  /** Whether its calls wait for changes, and so would stay on a stalled member without an error. */
  readonly isLongLived: boolean;
  /** Whether its calls renew or release a lock, and so may use the reserve above the limits. */
  readonly usesReserve: boolean;
  /** It shares the limits with the other routes of its class. */
  readonly usage: Usage;
  readonly metrics: MethodMetrics;
}

/** The resources that the calls of one class hold. */
interface Usage {
  openCalls: number;
  runningCalls: number;
  runningBytes: number;
}

/** The part of an open call that the dispatcher uses. */
export interface OpenCall {
  readonly route: Route;
  readonly requiresLeader: boolean;
  /** Its position among the open calls, or -1. */
  slot: number;
  end(error: GrpcError): void;
}

const TICK_MS = 1000;
/** A stream that requires a leader survives an ordinary election. etcd also waits for three of these ticks. */
const MAX_TICKS_WITHOUT_LEADER = 3;

/** A client can safely repeat each of these on another member. */
const LONG_LIVED: readonly MethodName[] = ['Watch', 'LeaseKeepAlive', 'Lock', 'Campaign', 'Observe'];

const RENEWALS_AND_RELEASES: readonly MethodName[] = ['LeaseKeepAlive', 'LeaseRevoke', 'Unlock', 'Resign'];
const RESERVE_SHARE = 1 / 4;
/** A larger request gets no reserve of bytes. */
const MAX_RELEASE_BYTES = 4096;

/** Time that running reads and writes get when the server closes. */
const DRAIN_MS = 2000;

/** Whether the calls end by themselves, unlike streams and the wait for a lock. */
const isBrief = ({ kind, isLongLived }: Pick<Route, 'kind' | 'isLongLived'>): boolean =>
  kind === 'unary' && !isLongLived;

const newUsage = (): Usage => ({ openCalls: 0, runningCalls: 0, runningBytes: 0 });

/** Returns the number of calls that all classes together may have open. */
export const maxOpenCalls = ({ maxCalls }: Limits): number => maxCalls + 2 * Math.ceil(maxCalls * (1 + RESERVE_SHARE));

const stalled = (): GrpcError => new GrpcError(Status.UNAVAILABLE, STALLED_MEMBER);

export class Dispatcher {
  readonly member: KvMember;
  readonly limits: Limits;
  readonly buffers: BufferBudget;
  readonly metrics: GrpcMetrics = new GrpcMetrics();
  readonly grpcRoutes: Map<string, Route> = new Map();
  /** By their path below `/v3/`. */
  readonly gatewayRoutes: Map<string, Route> = new Map();
  /** A `Set` would rehash all the time, and its old tables keep finished calls alive until a full garbage collection. */
  readonly calls: OpenCall[] = [];
  private readonly ticker: NodeJS.Timeout;
  /** Each class has the limits to itself, so that idle streams shut out neither brief calls nor renewals. */
  private readonly usage = { brief: newUsage(), renewals: newUsage(), otherStreams: newUsage() };
  private ticksWithoutLeader = 0;
  private isClosed = false;
  /** Set while `close` waits for the running calls. */
  private onDrained: (() => void) | null = null;

  constructor(member: KvMember, handlers: Handlers, limits: Limits, buffers: BufferBudget) {
    this.member = member;
    this.limits = limits;
    this.buffers = buffers;

    for (const method of Object.keys(handlers) as MethodName[]) {
      const [, request, response, kind, ...paths] = METHODS[method];
      const isLongLived = LONG_LIVED.includes(method);
      const isBriefCall = isBrief({ kind, isLongLived });
      const metrics = this.metrics.forMethod(method, isBriefCall);
      const usage = this.usage[isBriefCall ? 'brief' : method === 'LeaseKeepAlive' ? 'renewals' : 'otherStreams'];
      const usesReserve = RENEWALS_AND_RELEASES.includes(method);
      const route: Route = {
        method,
        request,
        response,
        kind,
        handler: handlers[method],
        isLongLived,
        usesReserve,
        usage,
        metrics,
      };

      this.grpcRoutes.set(grpcPathOf(method), route);
      for (const path of paths) this.gatewayRoutes.set(path, route);
    }

    this.ticker = setInterval(() => this.tick(), TICK_MS).unref();
  }

  /** Registers a call, or throws the reason for refusing it. */
  admit(call: OpenCall): void {
    // Unlike `stopped`, this error tells a client that its write had no effect, and may go to another member.
    if (this.isClosed) throw etcdError(isBrief(call.route) ? 'no-leader' : 'stopped');
    if (call.route.usage.openCalls >= this.maxCallsFor(call.route)) throw etcdError('too-many-requests');
    if (call.requiresLeader && this.member.leader === null && !this.mayAwaitLeader(call.route)) {
      throw etcdError('no-leader');
    }
    if ((call.requiresLeader || call.route.isLongLived) && this.member.backend.isStalled) throw stalled();
    call.slot = this.calls.push(call) - 1;
    call.route.usage.openCalls++;
  }

  private maxCallsFor({ usesReserve }: Route): number {
    return this.limits.maxCalls * (usesReserve ? 1 + RESERVE_SHARE : 1);
  }

  /**
   * Whether a new call gets the same grace as an open one. The clients of a crashed leader reopen their watches during
   * the election, and would report this error to their applications.
   */
  private mayAwaitLeader({ method }: Route): boolean {
    return method === 'Watch' && this.ticksWithoutLeader < MAX_TICKS_WITHOUT_LEADER;
  }

  remove(call: OpenCall): void {
    if (call.slot === -1) return;
    const last = this.calls.pop()!;
    if (last !== call) this.calls[(last.slot = call.slot)] = last;
    call.slot = -1;
    call.route.usage.openCalls--;
    if (this.usage.brief.openCalls === 0) this.onDrained?.();
  }

  /** Counts a request until its handler returns. Cancelling the call does not free it: it may already be in the log. */
  beginRequest(route: Route, bytes: number): void {
    const { usage } = route;
    const hasMemory =
      usage.runningBytes <= this.limits.maxBufferedBytes / 4 || (route.usesReserve && bytes <= MAX_RELEASE_BYTES);
    if (usage.runningCalls >= this.maxCallsFor(route) || !hasMemory) throw etcdError('too-many-requests');
    usage.runningCalls++;
    usage.runningBytes += bytes;
  }

  endRequest({ usage }: Route, bytes: number): void {
    usage.runningCalls--;
    usage.runningBytes -= bytes;
  }

  /** Refuses new calls, and ends the streams. Running writes may finish, because their outcome would be unknown. */
  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.ticker);
    for (const call of this.calls.filter(({ route }) => !isBrief(route))) call.end(etcdError('stopped'));
    if (this.usage.brief.openCalls === 0) return;
    const timer = setTimeout(() => this.onDrained!(), DRAIN_MS);
    await new Promise<void>((resolve) => (this.onDrained = resolve));
    clearTimeout(timer);
    this.onDrained = null;
    for (const call of [...this.calls]) call.end(etcdError('stopped'));
  }

  private tick(): void {
    this.buffers.resetStalled();
    if (this.member.backend.isStalled) {
      for (const call of this.calls.filter(({ route }) => route.isLongLived)) call.end(stalled());
    }
    this.ticksWithoutLeader = this.member.leader === null ? this.ticksWithoutLeader + 1 : 0;
    if (this.ticksWithoutLeader < MAX_TICKS_WITHOUT_LEADER) return;
    // Clients repeat a write after this error, so an ordinary write that is already running must not get it.
    for (const call of [...this.calls]) {
      if (call.requiresLeader && !isBrief(call.route)) call.end(etcdError('no-leader'));
    }
  }
}
