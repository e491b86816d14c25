import type { JsonObject } from '../../base/json.ts';
import type { PressureLevel } from '../../base/memory/memory-pressure.ts';
import { parseRequestInfo } from '../contracts/request-info.ts';
import { sheddingPlugin, shedRequest } from './shed-load.ts';

const levels: readonly PressureLevel[] = ['none', 'high', 'critical'];

/** Returns the levels at which `send` is rejected with 429. */
async function rejectedAt(send: (pressure: { level(): PressureLevel }) => unknown): Promise<string> {
  const rejected: PressureLevel[] = [];
  for (const level of levels) {
    try {
      await send({ level: () => level });
    } catch (err) {
      expect(err).toMatchObject({ status: 429, headers: { 'retry-after': '2' } });
      rejected.push(level);
    }
  }
  return rejected.join(' ');
}

test.each([
  ['POST', '/api/v1/namespaces/a/pods', 'high critical'],
  ['GET', '/api/v1/pods', 'critical'],
  ['GET', '/api/v1/pods?watch=1', 'critical'],
  ['GET', '/api/v1/namespaces/a/pods?watch=1&fieldSelector=metadata.name%3Db', ''],
  ['GET', '/api/v1/namespaces/a/pods/b', ''],
  ['GET', '/livez', ''],
  ['DELETE', '/api/v1/namespaces/a/pods', ''],
  ['POST', '/api/v1/namespaces/a/pods/b/eviction', ''],
  ['POST', '/api/v1/namespaces/a/serviceaccounts/b/token', ''],
  ['POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', ''],
  ['POST', '/apis/coordination.k8s.io/v1/namespaces/a/leases', ''],
])('%s %s is rejected at the levels "%s"', async (method, url, expected) => {
  expect(await rejectedAt((pressure) => shedRequest(parseRequestInfo(method, url), pressure))).toBe(expected);
});

const sized = (bytes: number, metadata: JsonObject = {}): JsonObject => ({ metadata, data: 'x'.repeat(bytes) });
const terminating = { deletionTimestamp: '2026-01-01T00:00:00Z' };

test.each<[string, string, JsonObject | undefined, JsonObject, string]>([
  ['a create', 'secrets', undefined, sized(1), 'high critical'],
  ['a large update', 'secrets', sized(1), sized(5000), 'high critical'],
  ['a small update', 'secrets', sized(9000), sized(9100), 'critical'],
  ['an update that shrinks', 'secrets', sized(9000), sized(8000), ''],
  ['a small update while terminating', 'pods', sized(1, terminating), sized(100, terminating), ''],
  ['a new Lease', 'leases', undefined, sized(500), ''],
  ['a large Lease', 'leases', undefined, sized(5000), 'high critical'],
])('admission of %s', async (_name, resource, oldObject, object, expected) => {
  const write = {
    operation: oldObject === undefined ? ('CREATE' as const) : ('UPDATE' as const),
    user: { name: 'admin', uid: '', groups: [], extra: {} },
    group: resource === 'leases' ? 'coordination.k8s.io' : '',
    ...{ version: 'v1', kind: '', resource, subresource: '', namespace: 'a', name: 'b', dryRun: false },
    ...(oldObject !== undefined && { oldObject }),
    object,
    warn: () => undefined,
  };
  expect(await rejectedAt((pressure) => sheddingPlugin(pressure).validate?.(write))).toBe(expected);
});
