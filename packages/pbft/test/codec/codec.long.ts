/** Byte-level fuzzing of the largest messages and records. */
import { codecLaws } from '@dsys/codec/testing';
import { test } from 'vitest';
import { decodeMessage, encodeMessage } from '../../src/codec/messages.ts';
import { decodeRecord, encodeRecords } from '../../src/codec/records.ts';
import { checkCluster, type PbftMessage, type PbftRecord } from '../../src/index.ts';
import { clusterOf, MESSAGES, RECORDS } from '../samples.ts';

const cluster = checkCluster(clusterOf(4));

const messages = {
  encode: (message: PbftMessage) => encodeMessage(cluster, message),
  decode: (bytes: Uint8Array) => decodeMessage(cluster, bytes),
  samples: Object.values(MESSAGES),
};
const records = {
  encode: (record: PbftRecord) => encodeRecords([record])[0]!,
  decode: decodeRecord,
  samples: Object.values(RECORDS),
};
for (const { name, check } of codecLaws(messages)) test(`messages: ${name}`, check);
for (const { name, check } of codecLaws(records)) test(`records: ${name}`, check);
