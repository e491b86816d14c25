import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SystemClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { configMaps, deployments, services } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { ClusterSession } from '../cluster/session.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import { runPhases } from '../phases/phase.ts';
import { coreDnsImage } from '../plan/images.ts';
import { createFixture, nodeOf, plainKubeconfig, type NodeFixture } from '../testing/fixture.ts';
import { upgradeApplyPhases } from './upgrade-phases.ts';

const clock = new SystemClock();
const node = nodeOf();
const metadata = { namespace: 'kube-system', name: 'coredns' };
let fixture: NodeFixture;
let api: FakeApiServer;
let session: ClusterSession;

beforeEach(async () => {
  fixture = createFixture();
  api = new FakeApiServer({ clock, random: new SeededRandom(1) });
  await api.start();
  await fixture.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(api.url));
  session = new ClusterSession({ ...fixture.context, clock, timeoutMs: 60_000 });
});
afterEach(async () => {
  session.close();
  await api.stop();
  fixture.remove();
});

/** Upgrades a cluster whose Deployment `coredns` has this selector. Returns its image and the Service `kube-dns`. */
async function upgrade(matchLabels: Readonly<Record<string, string>>): Promise<readonly (string | undefined)[]> {
  const template = { metadata: { labels: matchLabels }, spec: { containers: [{ name: 'coredns', image: 'before' }] } };
  api.seed(configMaps, { metadata, data: { Corefile: '.:53 {}' } });
  api.seed(deployments, { metadata, spec: { selector: { matchLabels }, template } });
  const context = {
    ...fixture.context,
    clock,
    session,
    node,
    kubelet: {},
    isControlPlane: true,
    ignoredChecks: new Set<string>(),
    renewsCertificates: false,
    upgradesEtcd: true,
    timeouts: defaultTimeouts,
    confirm: () => Promise.resolve(),
  };
  await runPhases(upgradeApplyPhases, context, { only: ['addon/coredns'] });
  return [
    api.get(deployments, 'kube-system/coredns')?.spec?.template.spec?.containers[0]?.image,
    api.get(services, 'kube-system/kube-dns')?.metadata.name,
  ];
}

test('an upgrade updates the DNS add-on', async () => {
  expect(await upgrade({ 'k8s-app': 'kube-dns' })).toEqual([coreDnsImage(node.cluster), 'kube-dns']);
});

test.each(['coredns', 'kube-dns'])('an upgrade skips CoreDNS from its Helm chart, with k8s-app=%s', async (app) => {
  expect(await upgrade({ 'k8s-app': app, 'app.kubernetes.io/instance': 'coredns' })).toEqual(['before', undefined]);
  expect(fixture.lines).toContainEqual(expect.stringContaining('Skipping coredns'));
});
