/**
 * The words of one protocol, as types: its messages, writes, answers and so on. Code that is generic in protocols has
 * one type parameter instead of six.
 *
 *     type RaftWords = {
 *       options: RaftOptions; message: RaftMessage; writes: RaftWrites;
 *       answer: NotLeader | Superseded; event: RoleChanged; input: Read | ChangeMembers; entry: RaftEntry;
 *     }
 */
export interface ProtocolTypes {
  /** The options from which a core is made: plain data. */
  options: object;
  /** The messages between nodes. */
  message: unknown;
  /** The contents of one `persist`. Immutable. */
  writes: unknown;
  /** Answers to refs beside `Applied` and `Unknown`. `never` where there are none. */
  answer: { readonly outcome: string };
  /** Events for users: a change of role, a new view. `never` where there are none. */
  event: { readonly type: string };
  /** Inputs beside the common ones: a read, a change of membership. `never` where there are none. */
  input: { readonly type: string };
}
