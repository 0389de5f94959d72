import type { Rows } from './rows.js';

export const rows: Rows = {};
