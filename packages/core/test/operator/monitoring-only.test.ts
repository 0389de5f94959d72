import { expect, test } from 'vitest';
import { monitoringOnly } from '../../src/operator/monitoring-only.ts';

test.each([
  ['GET', '/live', 200],
  ['GET', '/admin/ready?verbose', 200],
  ['GET', '/metrics', 200],
  ['POST', '/metrics', 403],
  ['GET', '/backup', 403],
  ['GET', '/backup?next=/live', 403],
])('without an admin token, %s %s gets only status %i', (method, url, status) => {
  const statuses: number[] = [];
  const listener = monitoringOnly((_, response) => void response.writeHead(200, {}));
  listener({ method, url } as never, { writeHead: (code: number) => statuses.push(code), end() {} } as never);
  expect(statuses).toEqual([status]);
});
