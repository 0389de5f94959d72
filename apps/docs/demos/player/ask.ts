/** A request that a client may make, with its title. `op` is JSON. */
export interface Ask {
  readonly op: unknown;
  readonly title: string;
}

/** The action name for this request, or null if it is currently unavailable. */
export function askTitle(asks: readonly Ask[], op: unknown): string | null {
  const wanted = JSON.stringify(op);
  return asks.find((each) => JSON.stringify(each.op) === wanted)?.title ?? null;
}
