import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { Features } from '../../api/features/features.ts';
import {
  clusterTrustBundles,
  podCertificateRequests,
  type PodCertificateRequest,
} from '../../client/certificate-resources.ts';
import { keyOf } from '../../client/resource.ts';
import { serviceAccounts } from '../../client/resources.ts';
import { issuedStatus } from '../../client/testing/issue-pod-certificate.ts';
import type { VolumeProjection } from '../../generated/types/core-v1.ts';
import { createCa, type KeyPair } from '../../base/pki/certificates.ts';
import { kubeletMetrics } from '../kubelet-metrics.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

const signerName = 'example.com/pods';
const bundles = clusterTrustBundles(new Features('1.37'));
const requests = podCertificateRequests(new Features('1.37'));
const mountFailed = 'FailedMount: MountVolume.SetUp failed for volume "v" : ';
const newCa = (name: string): Promise<KeyPair> => createCa(name, 0, Date.UTC(2100, 0));

let rig: KubeletRig;
let ca: KeyPair;

beforeAll(async () => {
  ca = await newCa('ca');
});
beforeEach(async () => {
  rig = new KubeletRig();
  rig.version = '1.37';
  const metadata = { name: 'default', namespace: 'default' };
  rig.server.seed(serviceAccounts, { apiVersion: 'v1', kind: 'ServiceAccount', metadata });
  await rig.start();
});
afterEach(() => rig.end());

function run(name: string, ...sources: readonly VolumeProjection[]): void {
  rig.run(name, { volumes: [{ name: 'v', projected: { sources } }] });
}
function fileOf(pod: string, name: string): string {
  const uid = rig.pod(pod)?.metadata.uid ?? '';
  return path.join(rig.directory, 'pods', uid, 'volumes/kubernetes.io~projected/v', name);
}
const read = (pod: string, name: string): string =>
  existsSync(fileOf(pod, name)) ? readFileSync(fileOf(pod, name), 'utf8') : 'missing';

describe('clusterTrustBundle', () => {
  function publish(name: string, trustBundle: string, labels: Record<string, string> = {}, signer = signerName): void {
    const type = { apiVersion: 'certificates.k8s.io/v1', kind: 'ClusterTrustBundle' } as const;
    rig.server.seed(bundles, { ...type, metadata: { name, labels }, spec: { signerName: signer, trustBundle } });
  }

  test('selects by name or by signer and labels, normalizes the PEM, and follows changes', async () => {
    const [one, two, three] = [ca.certPem, (await newCa('two')).certPem, (await newCa('three')).certPem];
    publish('a', `comment\r\n${one.replaceAll('\n', '\r\n')}`, { live: 'true' });
    publish('b', one + two);
    publish('foreign', three, { live: 'true' }, 'example.com/other');
    run(
      'web',
      { clusterTrustBundle: { path: 'named', name: 'a' } },
      { clusterTrustBundle: { path: 'all', signerName, labelSelector: {} } },
      { clusterTrustBundle: { path: 'live', signerName, labelSelector: { matchLabels: { live: 'true' } } } },
      { clusterTrustBundle: { path: 'no-selector', signerName, optional: true } },
      { clusterTrustBundle: { path: 'absent', name: 'c', optional: true } },
    );
    await rig.until('the pod is ready', () => rig.isReady('web'));
    const contents = ['named', 'all', 'live', 'no-selector', 'absent'].map((name) => read('web', name));
    expect(contents).toEqual([one, [one, two].sort().join(''), one, '', '']);
    expect(statSync(fileOf('web', 'all')).mode & 0o777).toBe(0o644);

    const changedMs = rig.clock.nowMs();
    rig.server.change(bundles, 'a', (bundle) => ({ ...bundle, metadata: { ...bundle.metadata, labels: {} } }));
    publish('c', three, { live: 'true' });
    await rig.until('the files change', () => read('web', 'live') === three && read('web', 'absent') === three);
    // The periodic refresh comes later than this.
    expect(rig.clock.nowMs() - changedMs).toBeLessThan(10_000);
  });

  test('a pod waits for a required bundle', async () => {
    run('named', { clusterTrustBundle: { path: 'ca', name: 'a' } });
    run('selected', { clusterTrustBundle: { path: 'ca', signerName, labelSelector: {} } });
    const expected = [
      `${mountFailed}while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io "a" not found`,
      `${mountFailed}combination of signerName and labelSelector matched zero ClusterTrustBundles`,
    ];
    await rig.until('both mounts fail', () => expected.every((event) => rig.events.includes(event)));
    expect([rig.isReady('named'), rig.isReady('selected')]).toEqual([false, false]);
    publish('a', ca.certPem);
    await rig.until('both pods are ready', () => rig.isReady('named') && rig.isReady('selected'));
  });
});

describe('podCertificate', () => {
  const source = (keyType: string, more: object = {}): VolumeProjection => ({
    podCertificate: { signerName, keyType, credentialBundlePath: keyType, maxExpirationSeconds: 3600, ...more },
  });
  const pending = (): readonly PodCertificateRequest[] =>
    rig.server.all(requests).filter(({ status }) => status?.conditions === undefined);

  async function answer(
    count: number,
    status = (request: PodCertificateRequest): object => issuedStatus(ca, request.spec, rig.clock.nowMs()),
  ): Promise<void> {
    await rig.until('the requests exist', () => pending().length === count);
    for (const request of pending())
      rig.server.change(requests, keyOf(request), (old) => ({ ...old, status: status(old) }));
  }
  async function states(): Promise<readonly string[]> {
    const text = await kubeletMetrics(rig.kubelet, async () => Promise.resolve([])).metrics();
    return text.split('\n').filter((line) => line.startsWith('kubelet_podcertificate_states'));
  }
  const inState = (state: string, count = 1): readonly string[] => [
    `kubelet_podcertificate_states{signer_name="${signerName}",state="${state}"} ${count}`,
  ];
  async function skipMinutes(minutes: number): Promise<void> {
    rig.clock.jump(minutes * 60_000);
    await rig.advanceSeconds(61);
  }

  test('writes a key of the requested type with its certificate', async () => {
    const userAnnotations = { 'example.com/path': '/web' };
    const split = { keyPath: 'key', certificateChainPath: 'chain', userAnnotations };
    run('web', source('ED25519', split), source('ECDSAP256'), source('ECDSAP384'), source('ECDSAP521'));
    await answer(4);
    await rig.until('the pod is ready', () => rig.isReady('web'));
    const keys = ['ED25519', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521'].map((name) => {
      const key = createPrivateKey(read('web', name));
      expect(new X509Certificate(read('web', name)).checkPrivateKey(key)).toBe(true);
      return key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType;
    });
    expect(keys).toEqual(['ed25519', 'prime256v1', 'secp384r1', 'secp521r1']);
    expect(read('web', 'key')).toMatch(/^-----BEGIN PRIVATE KEY-----/);
    expect(read('web', 'ED25519')).toBe(read('web', 'key') + read('web', 'chain'));
    const uid = rig.pod('web')?.metadata.uid;
    expect(rig.server.all(requests).find(({ spec }) => spec.unverifiedUserAnnotations !== undefined)).toMatchObject({
      metadata: { ownerReferences: [{ kind: 'Pod', name: 'web', uid }] },
      spec: { podUID: uid, nodeName: 'w1', maxExpirationSeconds: 3600, unverifiedUserAnnotations: userAnnotations },
    });
    expect(await states()).toEqual(inState('fresh', 4));
    await rig.delete('web');
    await rig.until('the pod is gone', () => rig.pod('web') === undefined);
    expect(await states()).toEqual([]);
  });

  test('renews at beginRefreshAt, reports a late signer, and replaces a deleted request', async () => {
    run('web', source('ED25519'));
    await answer(1);
    await rig.until('the pod is ready', () => rig.isReady('web'));
    const first = read('web', 'ED25519');
    await skipMinutes(27);
    expect(pending()).toEqual([]);
    await skipMinutes(7);
    expect(pending()).toHaveLength(1);
    for (const request of pending()) rig.server.remove(requests, keyOf(request));
    await skipMinutes(30);
    expect(rig.events.filter((event) => event.startsWith('Certificate'))).toEqual([
      'CertificateOverdueForRefresh: PodCertificate refresh overdue',
      'CertificateExpired: PodCertificate expired',
    ]);
    expect([await states(), read('web', 'ED25519')]).toEqual([inState('expired'), first]);
    await answer(1);
    await rig.until('the file changes', () => read('web', 'ED25519') !== first);
    expect(await states()).toEqual(inState('fresh'));
  });

  test('a restarted kubelet keeps the files until a new certificate is issued', async () => {
    run('web', source('ED25519'));
    await answer(1);
    await rig.until('the pod is ready', () => rig.isReady('web'));
    const first = read('web', 'ED25519');
    await rig.stopKubelet();
    rig.startKubelet();
    await rig.until('a new request exists', () => pending().length === 1);
    expect([rig.isReady('web'), read('web', 'ED25519')]).toEqual([true, first]);
    await answer(1);
    await rig.until('the file changes', () => read('web', 'ED25519') !== first);
  });

  test.each([
    ['Denied', 'was denied'],
    ['Failed', 'failed'],
  ])('a request that is %s is final', async (type, verb) => {
    run('web', source('ED25519'));
    await answer(1, () => ({ conditions: [{ type, status: 'True', reason: 'No', message: 'not you' }] }));
    const state = type.toLowerCase();
    const expected = [
      `${type}: PodCertificateRequest ${rig.server.all(requests).map(keyOf).join()} ${verb}, reason="No", message="not you"`,
      `${mountFailed}PodCertificateRequest was permanently ${state}: reason="No" message="not you"`,
    ];
    await rig.until('the events exist', () => expected.every((event) => rig.events.includes(event)));
    await skipMinutes(20);
    expect([pending(), await states(), rig.isReady('web')]).toEqual([[], inState(state), false]);
  });
});
