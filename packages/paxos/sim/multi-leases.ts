/** Coverage assertion that leases are used. The linearizability checker verifies their safety. */
import type { Monitor } from '@dsys/sim';
import type { MultiPaxosTypes } from '../src/index.ts';
import { stateOf } from './multi-disks.ts';

const BY_LEASE = 'a leader answers a read at once, by its lease';

export const leaseCoverage: Monitor<MultiPaxosTypes, null> = {
  name: 'reads by leases',
  init: null,
  sometimes: [BY_LEASE],
  observe(_none, event, report) {
    if (event.type === 'stepped' && event.input?.type === 'read' && stateOf(event.core).role === 'leader')
      for (const output of event.outputs) if (output.type === 'answer') report.sometimes(BY_LEASE);
    return null;
  },
  fingerprint: () => '',
};
