/** The metrics of a server's calls, under the names and labels that etcd has. Calls through the gateway count too. */
import * as shared from '@dsys/core/service/internal';
import { Status } from '../grpc/index.ts';
import { grpcPathOf, METHODS, type MethodName } from '../proto/index.ts';

const CALL_TYPES = { unary: 'unary', stream: 'server_stream', duplex: 'bidi_stream' };
const LABELS = ['grpc_method', 'grpc_service', 'grpc_type'];
/** The names that Go gives the status codes, in their order. */
const CODE_NAMES = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
];
/** The series that etcd's alerts read start at 0, because `rate()` misses the first value of a new series. */
const INITIAL_CODES = [
  Status.OK,
  Status.UNKNOWN,
  Status.DEADLINE_EXCEEDED,
  Status.RESOURCE_EXHAUSTED,
  Status.FAILED_PRECONDITION,
  Status.INTERNAL,
  Status.UNAVAILABLE,
];

type Counter = { value: number };

/** The series of one method. */
export interface MethodMetrics {
  readonly started: Counter;
  /** Records the end of a call. */
  handled(status: number, durationMs: number): void;
}

export class GrpcMetrics {
  readonly set: shared.MetricSet = new shared.MetricSet();
  readonly receivedBytes: Counter = this.set.counter({
    name: 'etcd_network_client_grpc_received_bytes',
    description: 'Size of the requests from clients.',
  })();
  readonly sentBytes: Counter = this.set.counter({
    name: 'etcd_network_client_grpc_sent_bytes',
    description: 'Size of the responses to clients, as protobuf.',
  })();
  private readonly started = this.set.counter({
    name: 'grpc_server_started',
    description: 'Number of calls, including those through the JSON gateway.',
    labels: LABELS,
  });
  private readonly handled = this.set.counter({
    name: 'grpc_server_handled',
    description: 'Number of calls that have ended, by status.',
    labels: ['grpc_code', ...LABELS],
  });
  private readonly durations = this.set.durations({
    name: 'grpc_server_handling',
    description: 'Latency of unary calls, except those that wait for a lock.',
    labels: LABELS,
  });

  forMethod(method: MethodName, isTimed: boolean): MethodMetrics {
    const [, service, name] = grpcPathOf(method).split('/');
    const labels = [name!, service!, CALL_TYPES[METHODS[method][3]]];
    const byStatus: Counter[] = [];
    const counterOf = (status: number): Counter => (byStatus[status] ??= this.handled(CODE_NAMES[status]!, ...labels));
    for (const status of INITIAL_CODES) counterOf(status);

    const durations = this.durations(...labels);
    return {
      started: this.started(...labels),
      handled(status, durationMs) {
        counterOf(status).value++;
        if (isTimed) durations.record(durationMs);
      },
    };
  }
}
