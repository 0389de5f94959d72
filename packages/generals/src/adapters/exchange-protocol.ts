import {
  ByteReader,
  ByteWriter,
  integerWithin,
  type OptionNames,
  readBool,
  readNullable,
  readString,
  readU8,
  resolveOptions,
  writeBool,
  writeNullable,
  writeString,
  writeU8,
} from '@dsys/codec';
import type { Protocol, Recovered } from '@dsys/core';
import type { Exchange, ExchangeFrame, ExchangeOptions, ExchangeTypes } from '../asynchronous/exchange.ts';
import { keyOf, readJson } from '../json.ts';
import type { Value } from '../synchronous/rounds.ts';
import { isValue } from '../validation.ts';
import { ExchangeCore } from './exchange-core.ts';
import { AGREEMENT_BYTES, checkMembers } from './members.ts';

const VERSION = 1;

const OPTION_NAMES: OptionNames<ExchangeOptions> = { agreement: true, nodes: true, input: true, resendMs: true };

/** Wraps an `Exchange` as a `Protocol` for the driver and the simulator. */
export function protocolOf<State, Message, V extends Value, Own extends object = object>(
  exchange: Exchange<State, Message, V, Own>,
): Protocol<ExchangeTypes<Message, V, Own>> {
  const optionNames = { ...OPTION_NAMES, ...exchange.optionNames };
  return {
    name: exchange.name,
    recover(options, { id, boot }): Recovered<ExchangeTypes<Message, V, Own>> {
      resolveOptions(exchange.name, options as object, optionNames);
      const me = checkOptions(options, id);
      exchange.check(options, me);
      return { core: new ExchangeCore({ exchange, options, me, isRestarted: boot > 1 }), outputs: [] };
    },
    encodeMessage,
    decodeMessage: (bytes) => decodeMessage(bytes, exchange.isMessage) as ExchangeFrame<Message, V>,
    encodeRecords: () => [],
    fingerprintMessage: keyOf,
    fingerprintRecords: () => '',
  };
}

function checkOptions<V extends Value>(options: ExchangeOptions<V>, id: string): number {
  const { agreement, nodes, resendMs = 1 } = options;
  checkMembers(agreement, nodes, id);
  integerWithin('resendMs', resendMs, 1, 3_600_000);
  return nodes.indexOf(id);
}

/** version u8 (1) ‖ agreement ‖ messages as JSON ‖ optional decision as JSON ‖ retransmission flag. */
function encodeMessage({ agreement, said, decided, repeats }: ExchangeFrame): Uint8Array {
  const writer = new ByteWriter();
  writeU8(writer, VERSION);
  writeString(writer, agreement, AGREEMENT_BYTES);
  writeString(writer, keyOf(said));
  writeNullable(writer, decided === null ? null : keyOf(decided), writeString);
  writeBool(writer, repeats);
  return writer.finish();
}

function decodeMessage(bytes: Uint8Array, isMessage: (value: unknown) => boolean): ExchangeFrame {
  const reader = new ByteReader(bytes);
  const version = readU8(reader, 'version');
  if (version !== VERSION) throw reader.invalid('version', String(VERSION), version, 'decode-unknown-version');
  const agreement = readString(reader, 'agreement', AGREEMENT_BYTES);
  const said = readJson(reader, 'said', (value): value is unknown[] => Array.isArray(value) && value.every(isMessage));
  const isDecision = (value: unknown): value is Value => isValue(value);
  const decided = readNullable(reader, 'decided', (inner, field) => readJson(inner, field, isDecision));
  const repeats = readBool(reader, 'repeats');
  reader.end();
  return { agreement, said, decided, repeats };
}
