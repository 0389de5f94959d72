/**
 * A member's address can be a URL with a credential, so a node masks the addresses that it reports. Callers edit a reported
 * configuration, and pass it back to `changeMembers`. There, a member's own masked address means "unchanged".
 */
import { isMaskedAddress, maskAddress } from '@dsys/codec';

interface Addressed {
  readonly id: string;
  readonly address?: string;
  readonly url?: string;
}

interface Lists {
  readonly voters: readonly Addressed[];
  readonly learners?: readonly Addressed[];
}

const FIELDS = ['address', 'url'] as const;

const hasCredential = (text: unknown): text is string => typeof text === 'string' && maskAddress(text) !== text;
const isMasked = (text: unknown): boolean => typeof text === 'string' && isMaskedAddress(text);
const hasAnyCredential = (member: Addressed): boolean => hasCredential(member.address) || hasCredential(member.url);

/** @internal Returns the member itself if it has no credential. */
export function maskMember<T extends Addressed>(member: T): T {
  let masked = member;
  for (const field of FIELDS) {
    const text = member[field];
    if (hasCredential(text)) masked = { ...masked, [field]: maskAddress(text) };
  }
  return masked;
}

/** @internal Masks each list of members. Returns the configuration itself if it has no credential. */
export function maskConfiguration<T extends object | null>(configuration: T): T {
  let masked = configuration;
  for (const name in configuration) {
    const list: unknown = (configuration as Record<string, unknown>)[name];
    if (Array.isArray(list) && list.some(hasAnyCredential)) masked = { ...masked, [name]: list.map(maskMember) };
  }
  return masked;
}

/** @internal Masks the `configuration` of an event or a result, if it has one. */
export const maskReport = <T extends object>(report: T): T =>
  'configuration' in report ? { ...report, configuration: maskConfiguration(report.configuration as object) } : report;

/**
 * Replaces each member's own masked address with the one in `known`. Malformed input passes through, for the protocol to
 * reject.
 *
 * @internal
 */
export function unmaskMembers<T extends Addressed>(members: readonly T[], known: readonly Addressed[]): readonly T[] {
  if (!Array.isArray(members)) return members;

  return members.map((member: T) => {
    let unmasked = member;
    for (const field of FIELDS) {
      if (!isMasked(member?.[field])) continue;
      const own = known.find((each) => each.id === member.id && maskMember(each)[field] === member[field]);
      if (own !== undefined) unmasked = { ...unmasked, [field]: own[field] };
    }
    return unmasked;
  });
}

/** @internal Applies `unmaskMembers` to the voters and learners of a target. */
export function unmaskTarget<T extends Lists>(target: T, current: object | null): T {
  const known = Object.values(current ?? {})
    .filter(Array.isArray)
    .flat();
  const { voters, learners } = target ?? {};
  return (
    target && {
      ...target,
      voters: unmaskMembers(voters, known),
      ...(learners !== undefined && { learners: unmaskMembers(learners, known) }),
    }
  );
}

/** @internal Returns why a target must be refused after `unmaskTarget`, or null if no address is still masked. */
export function maskedAddressProblem(target: Lists): string | null {
  const member = [target?.voters, target?.learners]
    .flat()
    .find((each) => FIELDS.some((field) => isMasked(each?.[field])));
  if (member === undefined) return null;
  return `The address of ${member.id} is masked with "***", and is not its current one. Pass the full address from your configuration.`;
}
