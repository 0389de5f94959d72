/** The user, password or token before a host, as in `nats://user:password@host`. A password may contain spaces. */
const USER_INFO = /(?:\S*:\/\/.*|\S+)@/g;
const QUERY = /\?\S+=\S*/g;

/** Returns an error's text for logs and `health()`, without the credentials of any address in it. */
export const errorText = (error: unknown): string => String(error).replace(USER_INFO, '***@').replace(QUERY, '');
