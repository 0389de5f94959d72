let registry: FinalizationRegistry<{ close(): void }> | undefined;

/** Closes a resource once its owner has been garbage-collected. The resource must not refer to the owner. */
export function closeWhenCollected(owner: object, resource: { close(): void }): void {
  registry ??= new FinalizationRegistry((unused) => unused.close());
  registry.register(owner, resource);
}
