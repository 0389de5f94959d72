export {
  DUPLICATE_WATCH_ID,
  EMPTY_WATCH_RANGE,
  type EtcdErrorName,
  etcdError,
  etcdErrorName,
  STALLED_MEMBER,
  toGrpcError,
  toKvError,
} from './etcd-errors.ts';
export { FrameReader, frame } from './framing.ts';
export { decodeStatusMessage, encodeStatusMessage, formatTimeout, GrpcError, parseTimeout, Status } from './status.ts';
