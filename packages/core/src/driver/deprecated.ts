/** Deprecated names of `@dsys/core/driver`. */
import { requireOptions } from '@dsys/codec';
import type { CoreOf } from '../protocol/core.js';
import type { ProtocolTypes } from '../protocol/protocol-types.js';
import type { Driver } from './driver.js';
import {
  AlreadyInitialized,
  type LogNodeOptions,
  NotInitialized,
  type StartOptions,
  startLogDriver,
} from './lifecycle/startup.js';
import type { FrameAuthenticator } from './network/authenticator.js';
import type { CallOptions } from './requests/admission.js';

/** @deprecated Use {@link CallOptions}. */
export type AskOptions = CallOptions;

/** @deprecated Use {@link FrameAuthenticator}. */
export type Guard = FrameAuthenticator;

/** @deprecated Use {@link AlreadyInitialized}. */
export const AlreadyBegun: typeof AlreadyInitialized = AlreadyInitialized;

/** @deprecated Use {@link AlreadyInitialized}. */
export type AlreadyBegun = AlreadyInitialized;

/** @deprecated Use {@link NotInitialized}. */
export const NotBegun: typeof NotInitialized = NotInitialized;

/** @deprecated Use {@link NotInitialized}. */
export type NotBegun = NotInitialized;

/** @deprecated Use {@link StartOptions}. */
export interface Beginning<V extends ProtocolTypes>
  extends Omit<StartOptions<V>, 'isInitialized' | 'className' | 'errors'> {
  /** @deprecated Use `isInitialized` of {@link StartOptions}. */
  readonly hasBegun: (core: CoreOf<V>) => boolean;
  /** @deprecated Use `className` of {@link StartOptions}. */
  readonly face: string;
  /** The error classes to throw instead of the default ones. */
  readonly errors?: {
    /** @deprecated Use `errors.AlreadyInitialized` of {@link StartOptions}. */
    readonly AlreadyBegun: new (
      id: string,
      className: string,
    ) => Error;
    /** @deprecated Use `errors.NotInitialized` of {@link StartOptions}. */
    readonly NotBegun: new (
      id: string,
      className: string,
    ) => Error;
  };
}

/** @deprecated Use {@link startLogDriver}. */
export async function beginLog<V extends ProtocolTypes>(
  given: LogNodeOptions<V>,
  beginning: Beginning<V>,
): Promise<Driver<V>> {
  requireOptions(given);
  const { how, protocol, options, guard, hasBegun, face, errors } = requireOptions(beginning);
  return startLogDriver(given, {
    how,
    protocol,
    options,
    ...(guard === undefined ? {} : { guard }),
    isInitialized: hasBegun,
    className: face,
    errors: {
      AlreadyInitialized: errors?.AlreadyBegun ?? AlreadyInitialized,
      NotInitialized: errors?.NotBegun ?? NotInitialized,
    },
  });
}
