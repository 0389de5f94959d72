/** Stops a member without the snapshot that `close()` takes, so that its next start replays the whole log. */
export async function stopAbruptly(member: { readonly node: { close(): Promise<void> }; close(): Promise<void> }) {
  await member.node.close();
  await member.close();
}
