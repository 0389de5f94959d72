/** The errors of a replicated service. Their class tells a caller whether the command took effect. */
import { BrandedError, isError } from '@dsys/codec';

/** The reasons that only the quorum store and the key-value store report. */
export type StoreFailureCode =
  /**
   * Too few replicas responded, or the server cannot handle requests. Start the nodes that are down, or use another
   * member.
   */
  | 'unavailable'
  /**
   * A key of the quorum store has siblings from concurrent writes. Pass a `resolve` function, or read the key with
   * `getSiblings`.
   */
  | 'conflict'
  /** `addPrefix` found keys or tombstones under the prefix. Choose an unused prefix. */
  | 'prefix-in-use'
  /** A replica of the quorum store has reached `quotaBytes`. Delete keys, add nodes, or raise the heap limit. */
  | 'quota-exceeded'
  /** The disk of a replica of the quorum store is full. Free space on it, or add nodes. */
  | 'node-full'
  /** A member of the quorum store runs a release that does not support the request. Upgrade all members first. */
  | 'upgrade-required'
  /** The key already has `maxSiblings` concurrent values. Merge them with `update`. */
  | 'sibling-limit'
  /** The key's values would exceed `maxValueBytes`. Merge its siblings, or store less under one key. */
  | 'size-limit'
  /** The set or map under the key is full. Remove an entry, or spread the entries over several keys. */
  | 'entry-limit'
  /** The counter under the key would overflow. Continue with a new key. */
  | 'counter-limit';

/** The reason why a call had no effect. */
export type NotAppliedCode =
  /**
   * The deadline passed before the call could take effect, for example because there is no leader or a lock is held.
   * Check `health()` and retry, or raise `timeoutMs`.
   */
  | 'timeout'
  /**
   * The caller's `signal` aborted before the call could take effect. If you still need the call, repeat it with a new
   * signal.
   */
  | 'aborted'
  /** The member or client was closed, or has stopped after a failure. Use another member, or open a new client. */
  | 'closed'
  /**
   * The waiting calls have reached `maxQueuedBytes`, because the cluster is slow or unreachable. Retry after a delay,
   * make fewer calls at once, or raise that limit. A member also refuses a command that has failed a trial while it is
   * too busy for another one.
   */
  | 'overloaded'
  /**
   * The call exceeds a size limit, so a retry would fail too. Send less data per call, or raise the limit that the
   * message names, such as `maxCommandBytes`.
   */
  | 'too-large'
  /**
   * An argument or value cannot be serialized, or a stored value cannot be decoded. Replace the value that the message
   * names with plain data, or list its class in the service's `types`.
   */
  | 'bad-value'
  /**
   * The cluster does not have this command, or has not activated it yet. Check its name, and finish deploying it to all
   * members. On PBFT, also check that `accept` allows the call.
   */
  | 'unsupported-command'
  /**
   * This code expects a different state version than the cluster has. Wait until the migration is active. Until then,
   * read with a query, or pass `beforeMigration`.
   */
  | 'migration-pending'
  /**
   * No majority shares this member's state, so it refuses calls and reads. Run the same deterministic code on all
   * members. If no other member serves either, choose the correct state with `repair`.
   */
  | 'diverged'
  /**
   * The request is not allowed with the cluster's current state or options, such as an unsafe membership change. Remove
   * the obstacle that the message names before you retry.
   */
  | 'rejected'
  | StoreFailureCode;

/**
 * The call had no effect and never will. A retry cannot apply it twice, and `code` shows whether a retry can succeed.
 * Failed reads also throw this error.
 *
 * @example
 * ```ts
 * import { NotApplied } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof NotApplied && error.code === 'timeout') console.log('No majority is available. Try again later.');
 * ```
 */
export class NotApplied extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core NotApplied';
  override readonly name: string = 'NotApplied';
  /** The reason for the failure. */
  readonly code: NotAppliedCode;

  constructor(code: NotAppliedCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The reason why a caller stopped waiting for a command that was already sent. */
export type OutcomeUnknownCode =
  /**
   * The command was sent, but no result arrived before the deadline. Check `health()`, and read the state before you
   * repeat the command. A higher `timeoutMs` lets calls outlast an election.
   */
  | 'timeout'
  /**
   * The caller's `signal` aborted after the command was sent, which does not cancel it, or a repair or removal was
   * cancelled. Read the state before you repeat the command.
   */
  | 'aborted'
  /**
   * The member or client stopped after it sent the command. Read the state through another member. To avoid this error,
   * await your calls before `close()`.
   */
  | 'closed'
  /**
   * The cluster no longer has the session or the cached result that would identify a retry. Read the state before you
   * repeat the command.
   */
  | 'session-expired'
  /**
   * This member discarded the result, because no majority shares its state. Read the state through another member, or
   * after the `repair`, and check that all members run the same deterministic code.
   */
  | 'diverged'
  /**
   * Too few replicas acknowledged a store's write, or its response was lost. Start the nodes that are down, and read
   * the key before you repeat the write.
   */
  | 'unavailable'
  /**
   * A replica or etcd server has reached its quota, but the write may have been stored. Delete keys or raise the quota,
   * and then read the key.
   */
  | 'quota-exceeded'
  /**
   * A replica of the quorum store has a full disk, but others may have stored the write. Free space or add nodes, and
   * then read the key.
   */
  | 'node-full'
  /**
   * The key-value store applied the write, but its response is too large to return. Do not repeat the write. Read the
   * keys in pages.
   */
  | 'size-limit'
  /**
   * A lock or permit of the key-value store was lost before its work ended, so another holder may have run at the same
   * time. Check what the work wrote, or fence its writes. If this is frequent, raise `ttlSeconds`.
   */
  | 'lock-lost';

/**
 * The command may have been applied, or may still be. It is applied at most once, but a new call is a new command.
 *
 * @example
 * ```ts
 * import { OutcomeUnknown } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof OutcomeUnknown) console.log('Read the state before you repeat the command.');
 * ```
 */
export class OutcomeUnknown extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core OutcomeUnknown';
  override readonly name: string = 'OutcomeUnknown';
  /** The reason for the failure. */
  readonly code: OutcomeUnknownCode;

  constructor(code: OutcomeUnknownCode, message: string) {
    super(`${message}.${MAY_BE_APPLIED}`);
    this.code = code;
  }
}

/**
 * A command or query threw, stored a value that a snapshot would lose, or returned a result that cannot be serialized or
 * exceeds 16 MiB (1 MiB on PBFT). The state is as it was before the call, unless a PBFT cluster is still below format
 * version 6. `cause` has the `name`, `message` and `code` of the original error, and its `stack` if the caller is a member.
 *
 * @example
 * ```ts
 * import { CommandFailed } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof CommandFailed) console.log(error.command, error.cause.message);
 * ```
 */
export class CommandFailed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core CommandFailed';
  override readonly name: string = 'CommandFailed';
  /**
   * The service's own code failed, and would fail again with the same state and arguments. Handle the error in `cause`,
   * or fix the command.
   */
  readonly code = 'command-failed';
  /** The name of the command or query. */
  readonly command: string;
  /** The error that it threw. */
  override readonly cause: ThrownError;

  constructor(command: string, cause: ThrownError) {
    super(`${command} failed: ${cause.message}`);
    this.command = command;
    this.cause = cause;
  }
}

/** An error that a command threw. All fields but `stack` are replicated. */
export interface ThrownError {
  /** The error's `name`. */
  readonly name: string;
  /** The error's `message`. */
  readonly message: string;
  /** The error's `code` if it is a string, or `null`. */
  readonly code: string | null;
  /** The error's stack trace, if the caller's own member ran the call. It is not enumerable, and a client never gets it. */
  readonly stack?: string | undefined;
}

/** The reason why a node could not start. */
export type StartupFailedCode =
  /**
   * No member accepts this process's credentials. Use the members' secret, or a certificate from their CA. On PBFT,
   * have the client's key approved.
   */
  | 'wrong-secret'
  /**
   * The listed members are in a cluster with another name or configuration, or two separate clusters have the same
   * name. Correct `name`, `members` or PBFT's cluster file. For two clusters, follow the steps in the message.
   */
  | 'wrong-cluster'
  /**
   * The data directory belongs to another node, cluster or shard, or lacks a PBFT member's key or log. Correct `dir`,
   * `id` or `name`, or mount the right volume.
   */
  | 'wrong-directory'
  /** Another process is listening on the port. Check whether this node is already running, or choose another port. */
  | 'address-in-use'
  /**
   * The data directory is empty, and `members` lists only this node. Pass `create: 'if-all-empty'` to create a cluster,
   * or list the members of the existing one.
   */
  | 'create-required'
  /**
   * Another process is running with this ID, or a PBFT client has a member's ID. Stop that process, or choose another
   * ID. On NATS, give each service and its `clientTransport` a different `clusterId`.
   */
  | 'duplicate-id'
  /**
   * This member's data directory is empty, and `replaceDisk` is false. Mount the right volume, or start once with
   * `replaceDisk: true` to copy the data from the others.
   */
  | 'replacement-disabled'
  /**
   * The cluster or its log needs a command version, state version or type that this code lacks. Start the member with
   * code that has it. To undo a change, deploy the old behaviour as a new version. If the member was applying the log, this
   * error is the `cause` of a `NodeFailed`.
   */
  | 'unsupported-version'
  /**
   * The definition's `state` has a new field, which the cluster's state lacks. Add it with a migration. If commands create
   * the field themselves, omit it from `state`.
   */
  | 'field-missing'
  /**
   * A shard's `initial` function was edited, but new keys would still get the stored value. Undo the edit, and deploy the
   * change with a migration.
   */
  | 'initial-changed'
  /**
   * Replaying the log gave a different state than before, because a command was edited or is not deterministic. Restart
   * with the previous code. If the code is correct, the message explains how to repair the member.
   */
  | 'replay-mismatch'
  /**
   * This node was removed from the cluster, or another disk has replaced its own. If the members were started without
   * their volumes and have created an empty cluster, stop all members, and start them on their original directories.
   * Otherwise, to rejoin, move the data directory aside. If the node was removed, also call `members.add` on a member.
   */
  | 'removed';

/**
 * A node or client could not start, and waiting would not help. The message names the remedy.
 *
 * @example
 * ```ts
 * import { StartupFailed } from '@dsys/core/service';
 *
 * declare const error: unknown;
 * if (error instanceof StartupFailed) console.error(error.code, error.message);
 * ```
 */
export class StartupFailed extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core StartupFailed';
  override readonly name: string = 'StartupFailed';
  /** The reason for the failure. */
  readonly code: StartupFailedCode;

  constructor(code: StartupFailedCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** Returns the message of anything that was thrown. */
export const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));

const MAY_BE_APPLIED = ' The command may or may not be applied.';

/** Returns the refusal of a call that was not sent, because the members diverged while its session was being opened. */
export const divergedBeforeSending = ({ message }: OutcomeUnknown): NotApplied =>
  new NotApplied('diverged', message.replace(MAY_BE_APPLIED, ''));
