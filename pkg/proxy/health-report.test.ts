import type { Node } from '../generated/types/core-v1.ts';
import { healthReport, type ProxyHealth } from './health-report.ts';

const nowMs = Date.parse('2026-11-20T14:00:10.000Z');
const synced: ProxyHealth = { family: 'IPv4', lastUpdatedMs: nowMs - 5_000, isHealthy: true };
const failing: ProxyHealth = { ...synced, isHealthy: false };
const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w1' }, spec: {}, status: {} };
const leaving: Node = {
  ...node,
  spec: { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] },
};

test('up-to-date rules are reported as just updated', () => {
  expect(healthReport('healthz', [synced], node, nowMs)).toEqual({
    isHealthy: true,
    body: {
      lastUpdated: '2026-11-20T14:00:10.000Z',
      currentTime: '2026-11-20T14:00:10.000Z',
      nodeEligible: true,
      healthy: true,
      status: { IPv4: { lastUpdated: '2026-11-20T14:00:05.000Z', healthy: true } },
    },
  });
});

test.each([
  ['one family fails', 'healthz', [synced, failing], node, false, '2026-11-20T14:00:05.000Z'],
  ['nothing is written yet', 'livez', [{ ...failing, lastUpdatedMs: undefined }], node, false, '0001-01-01T00:00:00Z'],
  ['the node is to be removed', 'healthz', [synced], leaving, false, '2026-11-20T14:00:05.000Z'],
  ['the node is to be removed, which livez does not ask', 'livez', [synced], leaving, true, '2026-11-20T14:00:10.000Z'],
  ['the node is gone', 'healthz', [synced], undefined, false, '2026-11-20T14:00:05.000Z'],
] as const)('%s', (_, page, proxies, of, isHealthy, lastUpdated) => {
  const report = healthReport(page, proxies, of, nowMs);
  expect([report.isHealthy, report.body]).toEqual([isHealthy, expect.objectContaining({ lastUpdated })]);
});
