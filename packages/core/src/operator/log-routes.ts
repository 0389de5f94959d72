/**
 * The admin API routes that Raft and Multi-Paxos share.
 *
 *     GET  status       status and health               200
 *     GET  live, ready  probes                          200, or 503 with the reasons
 *     GET  backup       the file from `backup()`        200
 *     GET  rescue       the file from `rescueBackup()`  200
 *     GET  metrics      Prometheus's text format        200; only under `replicate()`
 *     POST members      { voters, learners, from? }     200 once the change is committed
 *     POST cancel       {}                              cancels a membership change
 *     POST transfer     { to }                          200 once the target is leader
 *     POST reset-clock  {}                              200 once `this.now` is reset; only under `replicate()`
 *     POST activate     {}                              200 once the pending release is active; only under `replicate()`
 *     POST pause-alarm, resume-alarm  {}                200 once the log has the change; only under `replicate()`
 *     GET  roster       `members.list()`                200; only under `replicate()`
 *     POST roster       { id, address, learner? }       200 once `members.add()` resolves; only under `replicate()`
 *     POST compare      {}                              200 with each member's checksum; only under `replicate()`
 *     GET  repair       the latest repair's progress    200; only under `replicate()`
 *     POST repair       { from, checkIndex? }           200 once the repair has started; only under `replicate()`
 *     POST cancel-repair  {}                            200 once no repair is in progress; only under `replicate()`
 *
 * A body with another field gets status 400. If the cluster rejects a request, the status is 409, 503 or 504, and
 * the body has the node's `outcome`.
 */
import type { CallOptions } from '../driver/requests/admission.ts';
import { metricsRoute } from './metrics-route.ts';
import {
  BadRequest,
  backupReply,
  jsonOf,
  jsonReply,
  outcomeReply,
  type ProbedNode,
  probes,
  type Routes,
} from './routes.ts';

type Result = Promise<{ readonly outcome: string }>;

/** The additions of a service that runs on the node. */
export interface ServiceRoutes {
  /** Returns the `service` field of the status. */
  status(): object;
  metricsText(): string;
  listMembers(options: { readonly signal: AbortSignal }): Result;
  addMember(id: string, address: string, options: { readonly learner: boolean; readonly signal: AbortSignal }): Result;
  compare(options: { readonly signal: AbortSignal }): Result;
  latestRepair(options: { readonly signal: AbortSignal }): Result;
  startRepair(from: string, checkIndex: number | undefined, options: { readonly signal: AbortSignal }): Result;
  cancelRepair(options: { readonly signal: AbortSignal }): Result;
  resetClock(options: { readonly signal: AbortSignal }): Result;
  pauseAlarm(options: { readonly signal: AbortSignal }): Result;
  resumeAlarm(options: { readonly signal: AbortSignal }): Result;
  activate(options: { readonly signal: AbortSignal }): Result;
}

/**
 * Returns the routes of a replicated-log node.
 *
 * @internal
 */
export function logRoutes<Target>(
  node: ProbedNode & {
    readonly service?: ServiceRoutes;
    status(): { readonly members: unknown };
    backup(options: CallOptions): Result;
    rescueBackup?(options: CallOptions): Result;
    changeMembers(target: Target, options: CallOptions): Result;
    cancelChange(options: CallOptions): Result;
    transferLeadership(to: string, options: CallOptions): Result;
  },
  protocol: {
    status(): object;
    /** The protocol's own fields of `POST members`. They include those of the status's `members`, which a caller may edit and post. */
    readonly furtherFields: readonly string[];
    targetOf(body: Record<string, unknown>): Target;
    isSameMembers(from: unknown, members: unknown): boolean;
  },
): Routes {
  const reply = async (result: Result) => outcomeReply(await result, ['changed', 'transferred', 'reset', 'activated']);
  const { service } = node;
  return {
    status: { GET: () => jsonReply(200, { ...protocol.status(), service: service?.status() }) },
    ...probes({ health: () => node.health() }),
    backup: { GET: async ({ signal }) => backupReply(await node.backup({ signal })) },
    ...(node.rescueBackup && {
      rescue: { GET: async ({ signal }) => backupReply(await node.rescueBackup!({ signal })) },
    }),
    members: {
      async POST(request) {
        const body = await jsonOf(request, ['voters', 'learners', 'from', ...protocol.furtherFields]);
        const { members } = node.status();
        // The target was computed from the members in `from`, and must not undo a later change.
        if (body.from !== undefined && !protocol.isSameMembers(body.from, members)) {
          return jsonReply(409, { outcome: 'members-changed', members });
        }
        return reply(node.changeMembers(protocol.targetOf(body), { signal: request.signal }));
      },
    },
    cancel: {
      async POST(request) {
        await jsonOf(request, []); // Requires the JSON content type, which prevents cross-site request forgery.
        return reply(node.cancelChange({ signal: request.signal }));
      },
    },
    transfer: {
      async POST(request) {
        const { to } = await jsonOf(request, ['to']);
        if (typeof to !== 'string') throw new BadRequest(400, 'to must be the id of a voter');
        return reply(node.transferLeadership(to, { signal: request.signal }));
      },
    },
    ...(service && {
      ...metricsRoute(() => service.metricsText()),
      roster: rosterRoute(service),
      ...repairRoutes(service),
      ...alarmRoutes(service),
      activate: {
        async POST(request) {
          await jsonOf(request, []);
          return reply(service.activate({ signal: request.signal }));
        },
      },
      'reset-clock': {
        async POST(request) {
          await jsonOf(request, []);
          return reply(service.resetClock({ signal: request.signal }));
        },
      },
    }),
  };
}

function repairRoutes(service: ServiceRoutes): Routes {
  return {
    compare: {
      async POST(request) {
        await jsonOf(request, []);
        return outcomeReply(await service.compare({ signal: request.signal }), ['compared']);
      },
    },
    repair: {
      GET: async ({ signal }) => outcomeReply(await service.latestRepair({ signal }), ['listed']),
      async POST(request) {
        const { from, checkIndex } = await jsonOf(request, ['from', 'checkIndex']);
        if (typeof from !== 'string') throw new BadRequest(400, 'from must be the id of a voter');
        if (checkIndex !== undefined && !isLogIndex(checkIndex)) {
          throw new BadRequest(400, 'checkIndex must be the index that compare has returned');
        }
        return outcomeReply(await service.startRepair(from, checkIndex, { signal: request.signal }), ['started']);
      },
    },
    'cancel-repair': {
      async POST(request) {
        await jsonOf(request, []);
        return outcomeReply(await service.cancelRepair({ signal: request.signal }), ['cancelled']);
      },
    },
  };
}

function alarmRoutes(service: ServiceRoutes): Routes {
  return {
    'pause-alarm': {
      async POST(request) {
        await jsonOf(request, []);
        return outcomeReply(await service.pauseAlarm({ signal: request.signal }), ['paused']);
      },
    },
    'resume-alarm': {
      async POST(request) {
        await jsonOf(request, []);
        return outcomeReply(await service.resumeAlarm({ signal: request.signal }), ['resumed']);
      },
    },
  };
}

const isLogIndex = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;

function rosterRoute(service: ServiceRoutes): Routes[string] {
  return {
    GET: async ({ signal }) => outcomeReply(await service.listMembers({ signal }), ['listed']),
    async POST(request) {
      const { id, address, learner = false } = await jsonOf(request, ['id', 'address', 'learner']);
      if (typeof id !== 'string' || typeof address !== 'string' || typeof learner !== 'boolean') {
        throw new BadRequest(400, 'id and address must be strings, and learner must be a boolean');
      }
      return outcomeReply(await service.addMember(id, address, { learner, signal: request.signal }), ['invited']);
    },
  };
}
