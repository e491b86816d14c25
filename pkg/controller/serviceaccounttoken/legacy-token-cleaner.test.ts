import { dateOf, dayMs, invalidSinceLabel, lastUsedLabel, trackingConfigMap } from '../../api/legacy-tokens.ts';
import { configMaps, secrets, serviceAccounts } from '../../client/resources.ts';
import type { ConfigMap, Secret, ServiceAccount } from '../../generated/types/core-v1.ts';
import { ControllerRig } from '../testing/rig.ts';
import { legacyTokenCleaner, verdict } from './legacy-token-cleaner.ts';

const nowMs = Date.UTC(2026, 5, 1, 12);
const periodMs = 30 * dayMs;
const daysAgo = (days: number, from = nowMs): string => dateOf(from - days * dayMs);
const account = { metadata: { name: 'robot', namespace: 'default', uid: 'u' }, secrets: [{ name: 'old' }] };

const token = (name: string, labels: Record<string, string>, created: string): Secret =>
  ({
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/service-account-token',
    metadata: {
      name,
      namespace: 'default',
      labels,
      creationTimestamp: `${created}T00:00:00Z`,
      annotations: { 'kubernetes.io/service-account.name': 'robot', 'kubernetes.io/service-account.uid': 'u' },
    },
  }) as unknown as Secret;

test('a token is invalidated after being unused for the period, and deleted after another period', () => {
  const use = { nowMs, periodMs, account: account as unknown as ServiceAccount, isMounted: () => false };
  const old = (labels: Record<string, string>): Secret => token('old', labels, daysAgo(90));
  expect(verdict(old({}), use)).toBe('invalidate');
  expect(verdict(old({ [lastUsedLabel]: daysAgo(31) }), use)).toBe('invalidate');
  expect(verdict(old({ [lastUsedLabel]: daysAgo(30) }), use)).toBe('keep');
  expect(verdict(old({ [lastUsedLabel]: 'lately' }), use)).toBe('keep');
  expect(verdict(old({ [invalidSinceLabel]: daysAgo(30) }), use)).toBe('keep');
  expect(verdict(old({ [invalidSinceLabel]: daysAgo(31) }), use)).toBe('delete');
});

test('keeps tokens that are new, mounted, manually created or of another account', () => {
  const use = { nowMs, periodMs, account: account as unknown as ServiceAccount, isMounted: () => false };
  const old = token('old', {}, daysAgo(90));
  expect(verdict(token('old', {}, daysAgo(29)), use)).toBe('keep');
  expect(verdict(old, { ...use, isMounted: () => true })).toBe('keep');
  expect(verdict(token('by-hand', {}, daysAgo(90)), use)).toBe('keep');
  expect(verdict(old, { ...use, account: undefined })).toBe('keep');
  const reborn = { ...account, metadata: { ...account.metadata, uid: 'other' } } as unknown as ServiceAccount;
  expect(verdict(old, { ...use, account: reborn })).toBe('keep');
});

test('the controller marks one Secret and deletes another', async () => {
  const rig = new ControllerRig();
  const today = rig.clock.nowMs();
  const listed = { ...account, secrets: [{ name: 'old' }, { name: 'marked' }] };
  // Seed this before starting, because the next pass is a day later.
  rig.server.seed(serviceAccounts, {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    ...listed,
  } as unknown as ServiceAccount);
  rig.server.seed(secrets, token('old', {}, daysAgo(90, today)));
  rig.server.seed(secrets, token('marked', { [invalidSinceLabel]: daysAgo(40, today) }, daysAgo(90, today)));
  rig.server.seed(configMaps, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: trackingConfigMap, namespace: 'kube-system' },
    data: { since: daysAgo(60, today) },
  } as unknown as ConfigMap);
  await rig.start(legacyTokenCleaner(periodMs));
  try {
    await rig.until('both', () => {
      const labels = rig.server.get(secrets, 'default/old')?.metadata.labels;
      return labels?.[invalidSinceLabel] === dateOf(today) && rig.server.get(secrets, 'default/marked') === undefined;
    });
  } finally {
    await rig.end();
  }
});
