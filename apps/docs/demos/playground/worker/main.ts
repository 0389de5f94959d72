/** The playground's side of the sandbox. It answers each request with a view. */
import type { Failure, Main } from '../../../runner/messages.ts';
import { captureConsole } from '../../../runner/worker/console.ts';
import { reportFailures } from '../../../runner/worker/evaluate.ts';
import type { Request, View } from '../model.ts';
import { loadDefinition } from './definition.ts';
import { Session } from './session.ts';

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
