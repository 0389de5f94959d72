import { maskAddressesIn } from '@dsys/codec';

/** Returns an error's text without credentials. A broker's address can also be `token@host`, without a scheme. */
export const brokerErrorText = (error: unknown): string =>
  maskAddressesIn(String(error)).replace(/(?<=^|\s)[^\s@/]+@/g, '***@');
