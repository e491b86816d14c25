import { startTestCluster } from './testing/test-cluster.ts';

const labels = { app: 'db' };
const containers = [{ name: 'c', image: 'nginx', livenessProbe: { tcpSocket: { port: 80 } } }];
const statefulSet = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db' },
  spec: {
    serviceName: 'db',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  },
};

test.each([
  ['1.36', '#success=1 #failure=3', false],
  ['1.37', 'successThreshold=1 failureThreshold=3', true],
] as const)(
  'objects of a %s server are described as by the kubectl of that version',
  async (kubernetesVersion, probe, hasPolicies) => {
    const { plane, kubectl, until, files } = await startTestCluster({ nodes: 0, kubernetesVersion });
    try {
      files['db.json'] = JSON.stringify(statefulSet);
      await kubectl('create -f db.json');
      const { out } = await kubectl('describe statefulset db');
      expect(out).toContain(probe);
      expect(/Service Name: +db\nPod Management Policy: +OrderedReady\nReplicas/.test(out)).toBe(hasPolicies);
      expect(/Retention Policy:\n +WhenDeleted: +Retain\n +WhenScaled: +Retain\nPods Status/.test(out)).toBe(
        hasPolicies,
      );
      expect(await until('rollout history statefulset/db --revision=1', /Liveness/)).toContain(probe);
    } finally {
      await plane.stop();
    }
  },
  120_000,
);
