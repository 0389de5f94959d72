/** Lets a test observe, delay and drop the frames of an in-memory cluster. */
import { wrongType } from '@dsys/codec';
import type { Transport } from '@dsys/transport';
import type { TestClusterOptions } from './test-cluster.ts';

/** Changes a new transport, so that the frames that it receives pass through `intercept` if there is one. */
export function intercepted<T extends Transport>(transport: T, intercept: TestClusterOptions['intercept']): T {
  if (intercept === undefined) return transport;
  if (typeof intercept !== 'function') throw wrongType('intercept', 'a function', intercept);

  const receive = transport.receive.bind(transport);
  const close = transport.close.bind(transport);
  let isOpen = true;
  transport.close = () => {
    isOpen = false;
    return close();
  };

  transport.receive = (onFrame) => {
    let isReceiving = true;
    const stop = receive((from, frame) =>
      intercept({ from, to: transport.self, frame }, () => {
        if (isOpen && isReceiving) onFrame(from, frame);
      }),
    );
    return () => {
      isReceiving = false;
      stop();
    };
  };
  return transport;
}
