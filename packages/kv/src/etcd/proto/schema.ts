/** The TypeScript types of the messages, and the form of the field tables that the codecs use. */
import { BrandedError } from '@dsys/codec';
import { NO_BYTES } from '../../keys.ts';
import { ENUMS, MESSAGES } from './messages.ts';

type Tables = typeof MESSAGES;
export type MessageName = keyof Tables;

interface Scalars {
  bool: boolean;
  uint32: number;
  int64: number;
  id: bigint;
  uid: bigint;
  bytes: Uint8Array;
  string: string;
}
type ScalarOf<T> = T extends keyof Scalars ? Scalars[T] : number;
type ValueOf<T> = T extends MessageName ? Message<T> : ScalarOf<T>;
type InitOf<T> = T extends MessageName ? MessageInit<T> : ScalarOf<T>;

/** A decoded message. An absent field has its default, except that messages and members of a oneof are `undefined`. */
export type Message<N extends MessageName> = {
  readonly [K in keyof Tables[N]]: Tables[N][K] extends readonly [number, infer T, 'repeated']
    ? readonly ValueOf<T>[]
    : Tables[N][K] extends readonly [number, infer T, ...infer Label]
      ? ValueOf<T> | (T extends MessageName ? undefined : Label extends ['oneof'] ? undefined : never)
      : never;
};

/** A message to encode. Every field is optional. */
export type MessageInit<N extends MessageName> = {
  readonly [K in keyof Tables[N]]?:
    | (Tables[N][K] extends readonly [number, infer T, ...infer Label]
        ? Label extends ['repeated']
          ? readonly InitOf<T>[]
          : InitOf<T>
        : never)
    | undefined;
};

/** A message of any type, as the codecs see it. */
export type Fields = Record<string, unknown>;

export const VARINT = 0;
export const LENGTH_DELIMITED = 2;

export interface Field {
  readonly name: string;
  /** The field number and the wire type, as they precede a value. */
  readonly tag: number;
  readonly kind: keyof Scalars | 'enum' | 'message';
  readonly isRepeated: boolean;
  readonly isOneof: boolean;
  /** The field's type, if it is a message. */
  readonly schema: Schema | undefined;
  /** The names of the values, if it is an enum. */
  readonly names: readonly string[] | undefined;
}

export interface Schema {
  readonly name: MessageName;
  readonly fields: Field[];
  readonly byNumber: (Field | undefined)[];
  /** The fields by their name and by its lowerCamelCase form, which JSON also allows. */
  readonly byName: Map<string, Field>;
  readonly defaults: Fields;
}

/** The default of every repeated field. It is shared, so a decoder replaces it before adding an item. */
export const NO_ITEMS: readonly never[] = /* @__PURE__ */ Object.freeze([]);
const DEFAULTS: Fields = { bool: false, uint32: 0, int64: 0, enum: 0, id: 0n, uid: 0n, bytes: NO_BYTES, string: '' };
const schemas = new Map<MessageName, Schema>();

export function schemaOf(name: MessageName): Schema {
  return schemas.get(name) ?? compile(name);
}

function compile(name: MessageName): Schema {
  const schema = {
    name,
    fields: [] as Field[],
    byNumber: [] as Field[],
    byName: new Map<string, Field>(),
    defaults: {},
  };

  // Transactions are recursive, so the schema is registered before its fields are.
  schemas.set(name, schema);
  const table: Record<string, readonly [number, string, string?]> = MESSAGES[name];
  for (const [fieldName, [number, type, label]] of Object.entries(table)) {
    const kind = type in MESSAGES ? 'message' : type in ENUMS ? 'enum' : (type as keyof Scalars);
    const field: Field = {
      name: fieldName,
      tag: number * 8 + (kind === 'message' || kind === 'bytes' || kind === 'string' ? LENGTH_DELIMITED : VARINT),
      kind,
      isRepeated: label === 'repeated',
      isOneof: label === 'oneof',
      schema: kind === 'message' ? schemaOf(type as MessageName) : undefined,
      names: ENUMS[type as keyof typeof ENUMS],
    };

    schema.fields.push(field);
    schema.byNumber[number] = field;
    schema.byName.set(fieldName, field).set(
      fieldName.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
      field,
    );
  }

  schema.defaults = Object.fromEntries(
    schema.fields.map((field) => [
      field.name,
      field.isRepeated ? NO_ITEMS : field.isOneof ? undefined : DEFAULTS[field.kind],
    ]),
  );
  return schema;
}

/** Returns whether proto3 leaves a singular field with this value out. */
export function isOmitted(field: Field, value: unknown): boolean {
  if (value === undefined) return true;
  return !field.isOneof && (field.kind === 'bytes' ? (value as Uint8Array).length === 0 : !value);
}

/** Enough for etcd's deepest transaction: 128 levels of two messages each. */
export const MAX_DEPTH = 264;

/** Bytes or JSON are not a message of the expected type, or exceed a limit. */
export class ProtoError extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/kv ProtoError';
  override readonly name: string = 'ProtoError';
  readonly code: 'malformed' | 'too-complex';

  constructor(code: 'malformed' | 'too-complex', message: string) {
    super(message);
    this.code = code;
  }
}

/** Rounds to the nearest safe integer. No revision, count or duration is larger, so comparisons keep their results. */
export const saturate = (value: number): number =>
  Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value));
