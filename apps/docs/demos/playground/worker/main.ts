/** The playground's side of the sandbox. It answers each request with a view. */
import type { Failure, Main } from '../../../runner/messages.js';
import { captureConsole } from '../../../runner/worker/console.js';
import { reportFailures } from '../../../runner/worker/evaluate.js';
import type { Request, View } from '../model.js';
import { loadDefinition } from './definition.js';
import { Session } from './session.js';

export const main: Main<Request, View | Failure> = ({ send, load }) => {
  const session = new Session();
  reportFailures(send);
  captureConsole((text) => session.print(text));
  return (request) => {
    const view =
      request.type === 'start'
        ? loadDefinition(request.code, load).then((definition) => session.start(definition, request.protocol))
        : session.step(request.actions);
    void view.then(send);
  };
};
