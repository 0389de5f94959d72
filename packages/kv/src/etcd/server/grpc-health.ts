/**
 * gRPC's health service (grpc/grpc-proto, grpc/health/v1/health.proto). As in etcd, only the empty service name is known,
 * and a member without a leader is still SERVING, so that a liveness probe does not restart it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { GrpcError, Status } from '../grpc/index.ts';
import { ENUMS } from '../proto/index.ts';
import type { Handlers, ServerContext } from './handlers.ts';

const POLL_MS = 1000;

export function healthHandlers({ member }: ServerContext): Handlers {
  function statusOf(service: string): number {
    if (service !== '') return ENUMS.ServingStatus.indexOf('SERVICE_UNKNOWN');
    return ENUMS.ServingStatus.indexOf(member.backend.isStalled ? 'NOT_SERVING' : 'SERVING');
  }

  return {
    HealthCheck({ service }) {
      if (service !== '') throw new GrpcError(Status.NOT_FOUND, 'unknown service');
      return { status: statusOf(service) };
    },
    async *HealthWatch({ service }, { signal }) {
      for (;;) {
        const status = statusOf(service);
        yield { status };
        while (statusOf(service) === status) await sleep(POLL_MS, undefined, { signal });
      }
    },
  };
}
