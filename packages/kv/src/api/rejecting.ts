/**
 * Turns an invalid argument into a rejection, as an async function does. Such a function would keep its arguments in
 * memory while the call waits, which doubles the cost of a burst.
 */
export function rejecting<T>(call: () => Promise<T>): Promise<T> {
  try {
    return call();
  } catch (error) {
    return Promise.reject(error);
  }
}
