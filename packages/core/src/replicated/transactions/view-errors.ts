/** Native code cannot copy a view, and its errors do not say why. These texts must not change within a format level. */
import { isError } from '@dsys/codec';

/** The only real entry of a collection's view. It makes native code that copies the view throw, instead of finding it empty. */
export const UNCLONEABLE: unique symbol = Symbol('a Map or Set of the replicated state');

/** How V8's serializer refuses the view of an object, an array and a collection. */
const CLONE_ERRORS = ['#<Object>', '[object Array]', String(UNCLONEABLE)].map((view) => `${view} could not be cloned.`);

const PASS_A_COPY = 'Native code such as postMessage() cannot read a part of the state. Pass it structuredClone(part).';

/** Adds the remedy to an error about a view that could not be cloned. It returns any other value as it is. */
export function withCloneRemedy(error: unknown): unknown {
  if (!(isError(error) && CLONE_ERRORS.includes(error.message))) return error;
  return Object.assign(new Error(`${error.message} ${PASS_A_COPY}`, { cause: error }), { name: error.name });
}
