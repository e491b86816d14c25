/** Uses the features of 1.37 and 1.38 that need a real node. */
import { X509Certificate } from 'node:crypto';
import { copyFileSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { defaultGitVersion } from '../../../pkg/base/kubernetes-version.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { issuedStatus } from '../../../pkg/client/testing/issue-pod-certificate.ts';
import type { PodCertificateRequest } from '../../../pkg/generated/types/certificates-v1.ts';
import { createCa, type KeyPair } from '../../../pkg/base/pki/certificates.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { TestCluster } from '../../support/test-cluster.ts';

const cluster = new TestCluster({ user: new OrdinaryUser() });
const polling = { intervalMs: 1000, timeoutMs: 120_000, retriesErrors: true };

const onNode = (script: string, input?: string): Promise<string> =>
  cluster.coxswain(['shell', '--', 'bash', '-ec', script], input);
const inPod = (name: string, script: string): Promise<string> =>
  cluster.kubectl('exec', name, '--', 'sh', '-ec', script);
const field = (object: string, jsonPath: string): Promise<string> =>
  cluster.kubectl('get', object, `--output=jsonpath={${jsonPath}}`);
const waitFor = (object: string, condition: string): Promise<string> =>
  cluster.kubectl('wait', object, `--for=${condition}`, '--timeout=120s');
const hasCgroupV2 = async (): Promise<boolean> => (await onNode('stat -f -c %T /sys/fs/cgroup')).trim() === 'cgroup2fs';

async function signPendingRequests(ca: KeyPair): Promise<void> {
  const requests = JSON.parse(await field('podcertificaterequests', '.items')) as PodCertificateRequest[];
  for (const { metadata, spec } of requests.filter(({ status }) => status?.conditions === undefined)) {
    const status = issuedStatus(ca, spec, Date.now());
    const flags = ['--subresource=status', '--type=merge', `--patch=${JSON.stringify({ status })}`];
    await cluster.kubectl('patch', `podcertificaterequest/${metadata.name}`, ...flags);
  }
}

/**
 * One pod can have several requests. A new node's kubelet closes its connections when it rotates its client
 * certificate, and replaces a request whose response it has lost.
 */
async function signUntilMounted(): Promise<void> {
  const ca = await createCa('signer', 0, Date.UTC(2100, 0));
  const hasSandbox = async (): Promise<boolean> => {
    await signPendingRequests(ca);
    return (await field('pod/web', '.status.podIP')) !== '';
  };
  await until('the pod web to mount its certificate', hasSandbox, polling).catch(async (cause: unknown) => {
    throw new Error(await cluster.kubectl('get', 'podcertificaterequests,events'), { cause });
  });
}

beforeAll(async () => {
  const configFile = path.join(cluster.home, 'cluster.yaml');
  copyFileSync(path.join(__dirname, 'cluster.yaml'), configFile);
  await cluster.create(`--config=${configFile}`, '--disable=coredns,ingress,local-storage,volume-snapshots');
  await cluster.apply(readFileSync(path.join(__dirname, 'objects.yaml'), 'utf8'));
  await signUntilMounted();
  await waitFor('pod/files', 'condition=Ready');
}, 900_000);

afterAll(() => cluster.remove());

describe('a pod', () => {
  test('serves a pod certificate, and passes a gRPC probe with TLS and an HTTP/2 probe', async () => {
    await waitFor('pod/web', 'condition=Ready');
    const log = await cluster.kubectl('logs', 'web');
    expect(log).toContain('POST /grpc.health.v1.Health/Check HTTP/2');
    expect(log).toContain('GET /probe HTTP/2');
  });

  test('mounts a trust bundle', async () => {
    expect(await inPod('web', 'cat /tls/bundle')).toBe(await field('configmap/kube-root-ca.crt', '.data.ca\\.crt'));
  });

  test('is stopped with an HTTP/2 hook and its stop signal', async () => {
    await cluster.kubectl('exec', 'web', '--container=stopped', '--', 'touch', '/tmp/stop');
    await waitFor('pod/web', 'jsonpath={.status.initContainerStatuses[0].lastState.terminated.exitCode}=42');
    expect(await cluster.kubectl('logs', 'web')).toContain('GET /hook HTTP/2');
  });

  test('sets the mode and the owners of volumes', async () => {
    expect(await inPod('files', 'stat -c %a /memory')).toBe('750\n');
    const files = '/config/file /secret/file /downward/file /projected/file';
    expect(await inPod('files', `stat -L -c %u ${files}`)).toBe('1\n2\n3\n4\n');
  });

  test('runs with the SELinux change policy MountOption', async () => {
    expect(await field('pod/files', '.spec.securityContext.seLinuxChangePolicy')).toBe('MountOption');
    expect(await inPod('files', 'cat /secret/file')).toBe('text');
  });

  test("has the new safe sysctls, and the kubelet's default", async () => {
    const names = 'tcp_slow_start_after_idle tcp_notsent_lowat tcp_keepalive_time';
    expect(await inPod('files', `cd /proc/sys/net/ipv4; cat ${names}`)).toBe('0\n16384\n601\n');
  });

  test('resizes an emptyDir in memory, unless the node has cgroup v1', async () => {
    const patch = { spec: { volumes: [{ name: 'memory', emptyDir: { sizeLimit: '2Mi' } }] } };
    await cluster.kubectl('patch', 'pod/files', '--subresource=resize', `--patch=${JSON.stringify(patch)}`);
    if (await hasCgroupV2()) {
      await until('the new size', () => inPod('files', 'grep "/memory .*size=2048k" /proc/mounts'), polling);
    } else {
      await waitFor('pod/files', 'condition=PodResizePending');
      expect(await field('pod/files', '.status.conditions[*].message')).toContain('not supported on cgroups v1');
    }
  });

  test('does not start with an env file that has no space before a comment', async () => {
    const waiting = '.status.containerStatuses[0].state.waiting';
    await waitFor('pod/env-file', `jsonpath={${waiting}.reason}=CreateContainerConfigError`);
    expect(await field('pod/env-file', `${waiting}.message`)).toMatch(/line 1|parse/);
  });

  test('gets CPU and memory from a device without a driver, until a rule taints all devices', async () => {
    await waitFor('pod/device', 'condition=Ready');
    expect(await field('resourceclaim/device', '.status.allocation.devices.results[*].device')).toBe('wanted');
    const requests = await field('pod/device', '.status.extraNodeAllocatableResources[0].requests');
    expect(JSON.parse(requests)).toEqual({ cpu: '10m', memory: '16Mi' });
    await cluster.apply(`
      apiVersion: resource.k8s.io/v1
      kind: DeviceTaintRule
      metadata: {name: all}
      spec: {deviceSelector: {all: true}, taint: {key: broken, effect: NoExecute}}`);
    await waitFor('pod/device', 'delete');
  });
});

describe('kube-proxy', () => {
  test('serves a node port on localhost in nftables mode', async () => {
    expect(await until('the node port', () => onNode('curl -fsS -m 5 http://127.0.0.1:30080'), polling)).toBe('hello');
  });

  test.each([
    ['', 'no proxy mode is set'],
    ['ipvs', 'the ipvs mode is deprecated'],
  ])('warns about the mode "%s"', async (mode, warning) => {
    // Without a kubeconfig, this second process exits after it has checked its settings.
    const command = ['coxswain', 'kube-proxy', `--proxy-mode=${mode}`];
    const exited = cluster.kubectl('exec', '--namespace=kube-system', 'daemonset/kube-proxy', '--', ...command);
    await expect(exited).rejects.toThrow(warning);
  });

  test.each([
    ['emptied', ['set', 'selector', 'service/emptied', 'app=none']],
    ['deleted', ['delete', 'service/deleted']],
  ])('deletes the UDP flows of a Service that is %s', async (name, change) => {
    await cluster.kubectl('expose', 'pod/files', `--name=${name}`, '--protocol=UDP', '--port=53');
    const clusterIp = await field(`service/${name}`, '.spec.clusterIP');
    const flow = `-p udp --orig-dst ${clusterIp} --reply-src ${await field('pod/files', '.status.podIP')}`;
    // With the default timeout, the flow would expire while the test waits.
    const open = `echo > /dev/udp/${clusterIp}/53; conntrack -U ${flow} --timeout 3600 | grep udp`;
    await until('a flow to the pod', () => onNode(open), polling);
    await cluster.kubectl(...change);
    await until('no flow', async () => (await onNode(`conntrack -L ${flow}`)) === '', polling);
  });
});

describe('the kubelet', () => {
  test('reports that it runs in a user namespace', async () => {
    expect(await field('nodes', '.items[0].status.nodeInfo.runningInUserNamespace')).toBe('true');
  });

  test('serves the Pods API', async () => {
    const listPods = `head -c 5 /dev/zero | curl -fsS --http2-prior-knowledge --data-binary @- -o - \
      --unix-socket /var/lib/kubelet/pods-api/pods-api.sock -H content-type:application/grpc -H te:trailers \
      http://localhost/v1alpha1.Pods/ListPods`;
    expect(await onNode(listPods)).toContain(await field('pod/files', '.metadata.uid'));
  });

  test.each([
    ['kubelet.crt', { namedCurve: 'secp384r1' }],
    ['kubelet-client-current.pem', { modulusLength: 2048 }],
  ])('has the configured key in %s', async (file, details) => {
    await until('a rotation', () => onNode('journalctl -u kubelet | grep "rotated the client certificate"'), polling);
    const certificate = new X509Certificate(await onNode(`openssl x509 -in /var/lib/kubelet/pki/${file}`));
    expect(certificate.publicKey.asymmetricKeyDetails).toMatchObject(details);
  });

  test('accepts the settings of Memory QoS, and warns about them on cgroup v1', async () => {
    const proxy = `/api/v1/nodes/${await field('nodes', '.items[0].metadata.name')}/proxy`;
    expect(JSON.parse(await cluster.kubectl('get', `--raw=${proxy}/configz`))).toMatchObject({
      kubeletconfig: { memoryThrottlingFactor: 0.9, memoryReservationPolicy: 'TieredReservation' },
    });
    expect(await cluster.kubectl('get', `--raw=${proxy}/metrics`)).toContain(
      'kubelet_memory_qos_node_memory_low_bytes',
    );
    if (await hasCgroupV2()) return;
    expect(await onNode('journalctl -u kubelet')).toContain('have no effect without cgroup v2');
  });

  test('evicts a pod whose sidecar exceeds its ephemeral storage limit', async () => {
    await waitFor('pod/sidecar', 'jsonpath={.status.reason}=Evicted');
    expect(await field('pod/sidecar', '.status.message')).toContain('Container writer exceeded');
  });
});

test('metrics.k8s.io is served as v1', async () => {
  const list = await until('metrics', () => cluster.kubectl('get', '--raw=/apis/metrics.k8s.io/v1/nodes'), polling);
  expect(JSON.parse(list)).toMatchObject({ apiVersion: 'metrics.k8s.io/v1', kind: 'NodeMetricsList' });
});

describe('kubeadm', () => {
  const withConfig = (command: string, config: string): Promise<string> =>
    onNode(`cat > /tmp/kubeadm.yaml; kubeadm ${command} --config=/tmp/kubeadm.yaml`, config);

  test.each([
    ['v1beta3', '{}', 'old API spec'],
    ['v1beta4', '{PublicKeysECDSA: true}', 'not a valid feature name'],
    ['v1beta4', '{NodeLocalCRISocket: true}', 'not a valid feature name'],
  ])('rejects %s with the gates %s', async (version, gates, message) => {
    const config = `
      apiVersion: kubeadm.k8s.io/${version}
      kind: ClusterConfiguration
      kubernetesVersion: ${defaultGitVersion}
      featureGates: ${gates}`;
    await expect(withConfig('config validate', config)).rejects.toThrow(message);
  });

  test('patches the DaemonSet of kube-proxy', async () => {
    const patch = 'metadata: {labels: {patched: by-kubeadm}}';
    await onNode('mkdir /tmp/patches; cat > /tmp/patches/kubeproxydaemonset.yaml', patch);
    const config = `
      apiVersion: kubeadm.k8s.io/v1beta4
      kind: InitConfiguration
      patches: {directory: /tmp/patches}`;
    expect(await withConfig('init phase addon kube-proxy --print-manifest', config)).toContain('patched: by-kubeadm');
  });
});
