import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { featuresOfVersion } from '../../pkg/api/features/features-of-version.ts';
import { isConditionTrue } from '../../pkg/api/meta/conditions.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { removeTree } from '../../pkg/base/files/file-tree.ts';
import type { KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { freePorts } from '../../pkg/base/testing/free-ports.ts';
import type { ApiClient } from '../../pkg/client/api-client.ts';
import {
  certificatesApiVersion,
  clusterTrustBundles,
  podCertificateRequests,
} from '../../pkg/client/certificate-resources.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { pods } from '../../pkg/client/resources.ts';
import { issuedStatus } from '../../pkg/client/testing/issue-pod-certificate.ts';
import { until } from '../../pkg/base/testing/until.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import type { Cluster } from '../../pkg/cluster/model/contracts/node.ts';
import { startCluster } from '../../pkg/libraries/start-cluster/start-cluster.ts';
import type { VolumeProjection } from '../../pkg/generated/types/core-v1.ts';
import { createCa } from '../../pkg/base/pki/certificates.ts';

const repository = path.resolve(__dirname, '../..');
const clock = new SystemClock();
const signerName = 'example.com/pods';
const namespace = 'default';
let stateDirectory: string;
let cluster: Cluster;
let client: ApiClient;

interface Case {
  readonly kubernetesVersion: KubernetesVersion;
  readonly featureGates: Readonly<Record<string, boolean>>;
  readonly bundleCount: number;
  /** What Node.js reports for the key of each type. */
  readonly keys: Readonly<Record<string, string | number>>;
}

const cases: readonly Case[] = [
  {
    kubernetesVersion: '1.36',
    featureGates: { ClusterTrustBundle: true, ClusterTrustBundleProjection: true, PodCertificateRequest: true },
    bundleCount: 2,
    keys: { ED25519: 'ed25519' },
  },
  {
    kubernetesVersion: '1.37',
    featureGates: {},
    bundleCount: 150,
    keys: {
      RSA3072: 3072,
      RSA4096: 4096,
      ECDSAP256: 'prime256v1',
      ECDSAP384: 'secp384r1',
      ECDSAP521: 'secp521r1',
      ED25519: 'ed25519',
    },
  },
];

async function start({ kubernetesVersion, featureGates }: Case): Promise<void> {
  stateDirectory = mkdtempSync(path.join(tmpdir(), 'pod-certificates-'));
  const images = path.join(repository, '.coxswain/cache');
  if (existsSync(images))
    await mustRun('cp', ['-al', images, stateDirectory]).catch(() => removeTree(path.join(stateDirectory, 'cache')));
  const [apiPort] = await freePorts(1);
  cluster = await startCluster({
    stateDirectory,
    apiPort: Number(apiPort),
    quick: true,
    kubernetesVersion,
    featureGates,
  });
  client = connectClient(loadKubeconfig(cluster.kubeconfigFile), {
    clock,
    random: new SystemRandom(),
    logger: silentLogger,
  });
}

afterEach(async () => {
  client?.close();
  await cluster?.stop();
  await removeTree(stateDirectory);
});

function inPod(...command: readonly string[]): Promise<string> {
  const kubectl = [path.join(repository, 'dist/coxswain.cjs'), 'kubectl', `--kubeconfig=${cluster.kubeconfigFile}`];
  return mustRun(process.execPath, [...kubectl, 'exec', 'web', '--', ...command]);
}

test.each(cases)(
  'in $kubernetesVersion, a pod gets certificates and follows $bundleCount trust bundles',
  async (given) => {
    await start(given);
    const features = featuresOfVersion(given.kubernetesVersion);
    const [bundles, requests] = [clusterTrustBundles(features), podCertificateRequests(features)];
    const cas = await Promise.all(
      Array.from({ length: given.bundleCount }, (_, index) => createCa(`ca-${index}`, 0, Date.UTC(2100, 0))),
    );
    const nameOf = (index: number): string => `example.com:pods:${index}`;
    for (const [index, { certPem }] of cas.entries())
      await client.create(bundles, {
        apiVersion: certificatesApiVersion(features),
        kind: 'ClusterTrustBundle',
        metadata: { name: nameOf(index) },
        spec: { signerName, trustBundle: certPem },
      });
    const ca = await createCa('signer', 0, Date.UTC(2100, 0));
    const keyTypes = Object.keys(given.keys);
    const selecting = (path: string, signer: string): VolumeProjection => ({
      clusterTrustBundle: { path, signerName: signer, labelSelector: {} },
    });
    const sources = [
      ...keyTypes.map((keyType) => ({ podCertificate: { signerName, keyType, credentialBundlePath: keyType } })),
      ...cas.map((_, index) => ({ clusterTrustBundle: { path: `ca/${index}`, name: nameOf(index) } })),
      selecting('all', signerName),
      selecting('apiserver', 'kubernetes.io/kube-apiserver-serving'),
    ];
    await client.create(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'web', namespace },
      spec: {
        terminationGracePeriodSeconds: 1,
        securityContext: { runAsUser: 1000 },
        containers: [
          {
            name: 'c',
            image: 'busybox',
            command: ['sleep', '3600'],
            volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
          },
        ],
        volumes: [{ name: 'tls', projected: { sources } }],
      },
    });

    await until('the pod is ready', async () => {
      for (const request of (await client.list(requests, { namespace })).items)
        if (request.status?.conditions === undefined)
          await client.update(
            requests,
            { ...request, status: issuedStatus(ca, request.spec, clock.nowMs()) },
            { subresource: 'status' },
          );
      return isConditionTrue((await client.get(pods, { namespace, name: 'web' })).status?.conditions, 'Ready');
    });

    const credentials = (await inPod('cat', ...keyTypes.map((name) => `/tls/${name}`))).split(
      /(?=-----BEGIN PRIVATE KEY)/,
    );
    const keys = credentials.map((pem) => {
      const [key, certificate] = [createPrivateKey(pem), new X509Certificate(pem)];
      expect([certificate.checkPrivateKey(key), certificate.verify(new X509Certificate(ca.certPem).publicKey)]).toEqual(
        [true, true],
      );
      expect(Date.parse(certificate.validTo) - Date.parse(certificate.validFrom)).toBe(86_400_000);
      return key.asymmetricKeyDetails?.modulusLength ?? key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType;
    });
    expect(keys).toEqual(Object.values(given.keys));
    expect(await inPod('stat', '-L', '-c', '%a %u', '/tls/ED25519')).toBe('600 1000\n');
    expect(await inPod('cat', '/tls/all')).toBe(
      cas
        .map(({ certPem }) => certPem)
        .sort()
        .join(''),
    );
    expect(await inPod('cat', '/tls/apiserver')).toBe(
      await inPod('cat', '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt'),
    );

    const last = given.bundleCount - 1;
    await client.patch(bundles, { name: nameOf(last) }, { type: 'merge', body: { spec: { trustBundle: ca.certPem } } });
    await until('the file is updated', async () => (await inPod('cat', `/tls/ca/${last}`)) === ca.certPem);
  },
);
