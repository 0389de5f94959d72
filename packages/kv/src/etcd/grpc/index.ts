export {
  DUPLICATE_WATCH_ID,
  EMPTY_WATCH_RANGE,
  type EtcdErrorName,
  etcdError,
  etcdErrorName,
  STALLED_MEMBER,
  toGrpcError,
  toKvError,
} from './etcd-errors.js';
export { FrameReader, frame } from './framing.js';
export { decodeStatusMessage, encodeStatusMessage, formatTimeout, GrpcError, parseTimeout, Status } from './status.js';
