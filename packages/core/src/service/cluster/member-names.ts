/** Decides whether the credentials of a request prove that its sender is a member. */
import { outOfRange, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { Credential } from './network.ts';

interface CredentialOptions {
  readonly memberNames?: string | readonly string[] | undefined;
  readonly tls?: unknown;
}

/** Why an invitation by address is refused. It admits any ID, and the address is only what the node claims. */
export const MEMBER_NAMES_REQUIRED =
  "With certificates, an invitation by address requires memberNames (--member-names) on all members, because a client could take it. Set that option, or use members.add with the node's ID instead.";

/** Validates the `memberNames` option, and returns a function that applies it to the credentials of a connection. */
export function credentialRule(
  self: NodeId,
  { memberNames, tls }: CredentialOptions,
): (verified: Omit<Credential, 'isMember'>) => Credential {
  // Only members have `secret`, and a plaintext cluster trusts every sender.
  if (memberNames === undefined) {
    return (verified) => ({ ...verified, isMember: !verified.isClient && verified.names === null });
  }

  const patterns: readonly string[] = [memberNames].flat();
  if (!patterns.every((pattern) => typeof pattern === 'string')) {
    throw wrongType('memberNames', "a pattern such as 'shop-*', or an array of patterns", memberNames);
  }
  if (tls === undefined) throw outOfRange('memberNames', 'omitted unless tls is set', memberNames);

  const expressions = patterns.map(expressionOf);
  const matches = (name: string): boolean => expressions.some((expression) => expression.test(name));
  if (!matches(self)) {
    throw outOfRange('memberNames', `a pattern that matches this member's ID, "${self}"`, memberNames);
  }

  return (verified) => {
    const names = verified.names?.filter(matches) ?? [];
    return { isClient: names.length === 0, isMember: names.length > 0, names };
  };
}

const expressionOf = (pattern: string): RegExp =>
  new RegExp(`^${pattern.replace(/[$()+.?[\\\]^{|}]/g, '\\$&').replace(/\*+/g, '.*')}$`);
