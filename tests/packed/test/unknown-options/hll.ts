import { HyperLogLog, UltraLogLog } from '@dsys/hll';
import { DataSketchesHyperLogLog } from '@dsys/hll/datasketches';
import { hyperLogLogOfHash4j, ultraLogLogOfHash4j } from '@dsys/hll/hash4j';
import * as lean from '@dsys/hll/lean';
import { PostgresHyperLogLog } from '@dsys/hll/postgres';
import { RedisHyperLogLog } from '@dsys/hll/redis';
import type { Rows } from './rows.ts';

export const rows: Rows = {
  'CoreHyperLogLog.create': (unknown) => lean.HyperLogLog.create(unknown),
  'HyperLogLog.create': (unknown) => HyperLogLog.create(unknown),
  'HyperLogLog.forError': (unknown) => HyperLogLog.forError({ error: 0.01, ...unknown }),
  'HyperLogLog.fromBytes': (unknown) => HyperLogLog.fromBytes(HyperLogLog.create().toBytes(), unknown),
  'UltraLogLog.create': (unknown) => UltraLogLog.create(unknown),
  'UltraLogLog.fromBytes': (unknown) => UltraLogLog.fromBytes(UltraLogLog.create().toBytes(), unknown),
  '/redis RedisHyperLogLog.toBytes': (unknown) => RedisHyperLogLog.create().toBytes(unknown),
  '/postgres PostgresHyperLogLog.create': (unknown) => PostgresHyperLogLog.create(unknown),
  '/postgres PostgresHyperLogLog.toBytes': (unknown) => PostgresHyperLogLog.create().toBytes(unknown),
  '/datasketches DataSketchesHyperLogLog.create': (unknown) => DataSketchesHyperLogLog.create(unknown),
  '/datasketches DataSketchesHyperLogLog.fromBytes': (unknown) =>
    DataSketchesHyperLogLog.fromBytes(DataSketchesHyperLogLog.create().toBytes(), unknown),
  '/datasketches DataSketchesHyperLogLog.fromJSON': 'It takes the result of toJSON().',
  '/datasketches DataSketchesHyperLogLog.toBytes': (unknown) => DataSketchesHyperLogLog.create().toBytes(unknown),
  '/hash4j hyperLogLogOfHash4j': (unknown) => hyperLogLogOfHash4j(new Uint8Array(12), unknown),
  '/hash4j ultraLogLogOfHash4j': (unknown) => ultraLogLogOfHash4j(new Uint8Array(16), unknown),
};
