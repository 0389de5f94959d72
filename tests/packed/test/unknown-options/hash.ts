import { xxh32Stream, xxh64Stream } from '@dsys/hash/stream';
import type { Rows } from './rows.ts';

export const rows: Rows = {
  '/stream xxh32Stream': (unknown) => xxh32Stream([], unknown),
  '/stream xxh64Stream': (unknown) => xxh64Stream([], unknown),
};
