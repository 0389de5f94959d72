/** The type check fails here if the types that this package and `@dsys/core` both declare differ. */
import type * as core from '@dsys/core';
import type { Action, Rename, Violation, World } from '../src/index.ts';

type Assert<Holds extends true> = Holds;
type Same<A, B> = [A, keyof A, B, keyof B] extends [B, keyof B, A, keyof A] ? true : false;

export type Interchangeable = [
  Assert<Same<Action, core.Action>>,
  Assert<Same<Rename, core.Rename>>,
  Assert<Same<Violation, core.Violation>>,
  Assert<Same<World, core.World>>,
];
