export { decode } from './decode.ts';
export { encode, sizeOf } from './encode.ts';
export { ENUMS } from './messages.ts';
export {
  grpcPathOf,
  METHODS,
  type MethodName,
  type RequestInitOf,
  type RequestOf,
  type ResponseInitOf,
  type ResponseOf,
} from './methods.ts';
export { type Message, type MessageInit, type MessageName, ProtoError } from './schema.ts';
