import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { apply, eventually, json, kubectl, clusterNode, readyPods, runCluster } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('custom');

/**
 * A third-party pod network: a DaemonSet installs its plugin in /opt/cni/bin, writes /etc/cni/net.d, and adds routes.
 */
const plugin = 'own-network';

interface NodeRow {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly podCIDR: string };
  readonly status: { readonly addresses: readonly { readonly type: string; readonly address: string }[] };
}

function configuration(subnet: string): string {
  const ipam = { type: 'host-local', ranges: [[{ subnet }]], routes: [{ dst: '0.0.0.0/0' }] };
  const plugins = [{ type: plugin, ipam }];
  return JSON.stringify({ cniVersion: '1.0.0', name: 'own', plugins });
}

function manifest(nodes: readonly NodeRow[], image: string): string {
  const routes = nodes.map(({ metadata: { name }, spec, status }) => {
    const address = status.addresses.find(({ type }) => type === 'InternalIP')?.address ?? '';
    return `[ "$NODE" = ${name} ] || ip route replace ${spec.podCIDR} via ${address}`;
  });
  const data = {
    [plugin]: '#!/bin/sh\nexec "${0%/*}/ptp"\n',
    'install.sh': `install -m 755 /own/${plugin} /opt/cni/bin/ && ${routes.join(' && ')} && cp "/own/$NODE" /etc/cni/net.d/10-own.conflist\n`,
    ...Object.fromEntries(nodes.map(({ metadata, spec }) => [metadata.name, configuration(spec.podCIDR)])),
  };
  const folder = (name: string, place: string): object => ({ name, hostPath: { path: place } });
  const mount = (name: string, mountPath: string): object => ({ name, mountPath });
  const spec = {
    hostNetwork: true,
    tolerations: [{ operator: 'Exists' }],
    initContainers: [
      {
        name: 'install',
        image,
        command: ['sh', '/own/install.sh'],
        env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
        securityContext: { capabilities: { add: ['NET_ADMIN'] } },
        volumeMounts: [mount('bin', '/opt/cni/bin'), mount('net', '/etc/cni/net.d'), mount('own', '/own')],
      },
    ],
    containers: [{ name: 'pause', image: 'registry.k8s.io/pause:3.10.1' }],
    volumes: [
      folder('bin', '/opt/cni/bin'),
      folder('net', '/etc/cni/net.d'),
      { name: 'own', configMap: { name: plugin } },
    ],
  };
  const labels = { app: plugin };
  const metadata = { name: plugin, namespace: 'kube-system' };
  const items = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

beforeAll(() => {
  runCluster('down');
  runCluster('up', '--workers=1', '--disable=node-network', '--pod-network-cidr=10.244.0.0/16');
}, 300_000);

afterAll(() => {
  if (process.env['KEEP_CLUSTER'] !== '1') runCluster('down');
});

test('a cluster without the built-in pod network works with one from a manifest', async () => {
  const { items } = await json<{ readonly items: readonly NodeRow[] }>('get', 'nodes');
  expect(await kubectl('get', 'nodes', '--no-headers')).not.toMatch(/ Ready /);
  const image = await kubectl(
    ...['-n', 'kube-system', 'get', 'daemonset', 'kube-proxy'],
    ...['-o', 'jsonpath={.spec.template.spec.containers[0].image}'],
  );
  await apply(manifest(items, image));
  await eventually(
    'all nodes are Ready',
    () => kubectl('get', 'nodes', '--no-headers'),
    (rows) => (rows.match(/ Ready /g) ?? []).length === items.length,
  );
  await kubectl('create', 'deployment', 'web', '--image=nginx:1.26');
  await kubectl('expose', 'deployment', 'web', '--port=80');
  const [web] = await readyPods('app=web', 1);
  expect(web?.status.podIP).toMatch(/^10\.244\./);
  await kubectl('-n', 'kube-system', 'rollout', 'status', 'deployment/coredns', '--timeout=90s');
  // DNS and this pod run on the control plane, and web runs on the worker.
  const overrides = { spec: { nodeName: 'm-k8s' } };
  const command = [
    'run',
    'asks',
    '--image=busybox:1.37',
    '--restart=Never',
    `--overrides=${JSON.stringify(overrides)}`,
  ];
  await kubectl(...command, '--', 'wget', '-T', '20', '-qO-', 'http://web.default.svc.cluster.local');
  await eventually(
    'a pod reaches a Service on the other node',
    () => kubectl('logs', 'asks'),
    (page) => page.includes('Welcome to nginx!'),
  );
  expect((await clusterNode('w1-k8s').exec(['ls', '/opt/cni/bin'])).stdout).toContain(plugin);
  expect(existsSync(`/opt/cni/bin/${plugin}`)).toBe(false);
});

test('a node announces the address of a load balancer', async () => {
  await kubectl('expose', 'deployment', 'web', '--name=balanced', '--port=80', '--type=LoadBalancer');
  const address = await eventually(
    'the Service has an address',
    () => kubectl('get', 'service', 'balanced', '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}'),
    (ip) => ip !== '',
  );
  // kube-proxy serves the address inside the cluster in any case. Other hosts need a node to answer ARP requests.
  await eventually(
    'the worker has the address',
    () => clusterNode('w1-k8s').exec(['ip', '-o', 'addr', 'show']),
    ({ stdout }) => stdout.includes(` ${address}/32 `),
  );
});
