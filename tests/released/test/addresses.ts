import { freePort } from '@dsys/machine-kit/ports';
import { THREE } from './clusters-0.0.0-beta.ts';

/** Returns a free loopback address for each member. */
export const freeAddresses = async (ids: readonly string[] = THREE): Promise<Record<string, string>> =>
  Object.fromEntries(await Promise.all(ids.map(async (id) => [id, `127.0.0.1:${await freePort()}`])));
