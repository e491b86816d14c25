import { expect, test } from '@jest/globals';
import type { JsonObject } from '../../base/json.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import { deviceClaimHooks } from './device-claim-hooks.ts';

test('admin access to devices needs a label on the namespace', async () => {
  const storage = new MemoryStorage();
  const namespace = async (name: string, labels: JsonObject): Promise<unknown> =>
    storage.create(
      storedAt('', 'namespaces'),
      { namespace: '', name },
      { kind: 'Namespace', apiVersion: 'v1', metadata: { name, labels } },
    );
  await namespace('plain', {});
  await namespace('admins', { 'resource.kubernetes.io/admin-access': 'true' });
  const create = async (name: string, adminAccess: boolean): Promise<unknown> =>
    deviceClaimHooks(storage, 'ResourceClaim').beforeCreate?.(
      {
        metadata: { name: 'c', namespace: name },
        spec: { devices: { requests: [{ name: 'r', exactly: { adminAccess } }] } },
      },
      { dryRun: false },
    );
  await expect(create('admins', true)).resolves.toBeDefined();
  await expect(create('plain', false)).resolves.toBeDefined();
  await expect(create('plain', true)).rejects.toThrow(
    'admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on the containing namespace',
  );
});

test('an allocation with admin access needs the label too, unless it is unchanged', async () => {
  const storage = new MemoryStorage();
  const metadata = { name: 'plain' };
  await storage.create(storedAt('', 'namespaces'), { namespace: '', ...metadata }, { kind: 'Namespace', metadata });
  const claim = (adminAccess: boolean): JsonObject => ({
    metadata: { name: 'c', namespace: 'plain' },
    status: { allocation: { devices: { results: [{ request: 'r', adminAccess }] } } },
  });
  const update = async (before: boolean, after: boolean): Promise<unknown> =>
    deviceClaimHooks(storage, 'ResourceClaim').checkStatus?.(claim(after), claim(before), {} as never);
  await expect(update(false, true)).rejects.toThrow('status.allocation.devices.results[0].adminAccess: Forbidden');
  await expect(update(true, true)).resolves.toBeUndefined();
});
