/** Marks on errors that the driver reads. */
export const errorsWithRemedy: WeakSet<object> = /* @__PURE__ */ new WeakSet<object>();

/** Marks an error whose message names its own remedy, so that {@link NodeFailed} does not add the general one. */
export function withRemedy<E extends Error>(error: E): E {
  errorsWithRemedy.add(error);
  return error;
}

export class SnapshotRefused extends Error {}

/** The errors with which a storage withholds an intact snapshot. Writing a new snapshot would not help. */
export const refusedReads: WeakSet<object> = /* @__PURE__ */ new WeakSet<object>();
