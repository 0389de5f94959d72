/** The suite of the embedded store, through the client against a real etcd. */
import { describeWith, ETCD } from '@dsys/machine-kit';
import { afterAll, beforeAll } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { type Etcd, startEtcd } from '../etcd/processes.ts';
import { kvSuite } from './suite.ts';

describeWith([ETCD], 'through the client, against a real etcd', () => {
  let etcd: Etcd;
  beforeAll(async () => {
    etcd = await startEtcd();
  });
  afterAll(() => etcd?.close());
  kvSuite({ open: () => connectKv({ endpoints: etcd.url, timeoutMs: 120_000 }) });
});
