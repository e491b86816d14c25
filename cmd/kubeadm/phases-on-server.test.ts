import { SystemClock } from '../../pkg/base/clock.ts';
import { secrets, storageClasses } from '../../pkg/client/resources.ts';
import { startControlPlane, type ControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { ClusterSession } from '../../pkg/kubeadm/cluster/session.ts';
import type { InitContext } from '../../pkg/kubeadm/init/init-context.ts';
import { initPhases } from '../../pkg/kubeadm/init/init-phases.ts';
import { runPhases } from '../../pkg/kubeadm/phases/phase.ts';
import { createFixture, nodeOf, settingsOf, type NodeFixture } from '../../pkg/kubeadm/testing/fixture.ts';

let fixture: NodeFixture;
let server: ControlPlane;
let session: ClusterSession;
const clock = new SystemClock();

beforeAll(async () => {
  fixture = createFixture();
  server = await startControlPlane();
  await fixture.files.write('/etc/kubernetes/admin.conf', server.kubeconfig);
  await fixture.files.write('/etc/kubernetes/pki/ca.crt', 'any');
  session = new ClusterSession({ ...fixture.context, clock, timeoutMs: 20_000 });
});
afterAll(async () => {
  session.close();
  await server.stop();
  fixture.remove();
});

/** Writes the API objects that init creates. */
function write(ttl: string): Promise<void> {
  const settings = settingsOf(
    `apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nbootstrapTokens: [{token: abcdef.0123456789abcdef, ttl: ${ttl}}]\n`,
  );
  const context: InitContext = {
    ...fixture.context,
    clock,
    settings,
    node: nodeOf(settings),
    session,
    resumed: false,
    ignoredChecks: new Set(),
    begin: () => Promise.resolve(),
    kubeconfigDirectory: '/etc/kubernetes',
    uploadCerts: true,
    certificateKey: 'ab'.repeat(32),
    hides: { token: false, certificateKey: false },
  };
  return runPhases(initPhases, context, { only: ['upload-config', 'upload-certs', 'bootstrap-token', 'addon'] });
}

test('a real API server accepts every object twice, including a class that was recreated with other settings', async () => {
  await write('24h');
  const { metadata: _, ...standard } = await session.client.get(storageClasses, { name: 'standard' });
  await session.client.delete(storageClasses, { name: 'standard' });
  await session.client.create(storageClasses, {
    ...standard,
    metadata: { name: 'standard' },
    reclaimPolicy: 'Retain',
  });
  await write('0s');
  expect((await session.client.get(storageClasses, { name: 'standard' })).reclaimPolicy).toBe('Retain');
  const token = await session.client.get(secrets, { namespace: 'kube-system', name: 'bootstrap-token-abcdef' });
  expect(Object.keys(token.data ?? {})).not.toContain('expiration');
});
