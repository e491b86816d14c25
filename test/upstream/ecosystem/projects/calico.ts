import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { type Cluster, eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';
import { request, webPod } from '../web-pods.ts';

const version = '3.32.1';
const published = `https://raw.githubusercontent.com/projectcalico/calico/v${version}/manifests`;
const createFlags = ['--workers=1', '--disable=node-network'];
const pool = 'ippools.crd.projectcalico.org/default-ipv4-ippool';
const clients = ['allowed', 'stranger', 'confined'];

/** The server accepts `allowed` and `confined`, but `confined` may only send DNS queries. */
const policies = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: ingress }
spec:
  podSelector: { matchLabels: { app: server } }
  ingress:
    - from: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [allowed, confined] }] } }]
      ports: [{ port: 8080 }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: egress }
spec:
  podSelector: { matchLabels: { app: confined } }
  policyTypes: [Egress]
  egress: [{ ports: [{ port: 53, protocol: UDP }] }]
`;

async function install(cluster: Cluster, manifest: string): Promise<void> {
  step('install Calico, which finds the pod CIDR in the configuration of kubeadm');
  await cluster.kubectl('apply', `--filename=${manifest}`);
  await cluster.rolledOut('kube-system');
  await cluster.waitFor('default', 'condition=Ready', 'nodes', '--all');
  assert.equal(await cluster.field('default', pool, '.spec.cidr'), '172.16.0.0/16');
}

/** Waits until the clients get these results from the server's Service. */
function expectResults(cluster: Cluster, ...expected: readonly string[]): Promise<boolean> {
  return eventually('the results of the clients', async () => {
    const results = await Promise.all(clients.map((client) => request(cluster, client, 'http://server')));
    assert.deepEqual(results, expected);
    return true;
  });
}

function expectTunnel(cluster: Cluster, device: string): Promise<boolean> {
  return eventually(`a route to the server through ${device}`, async () => {
    const address = await cluster.field('default', 'pod/server', '.status.podIP');
    const route = await cluster.coxswain('shell', 'm-k8s', '--', 'ip', 'route', 'get', address);
    return route.includes(` dev ${device} `);
  });
}

async function checkNetwork(cluster: Cluster, device: string): Promise<void> {
  step(`pods reach a Service on the other node, through ${device}`);
  await cluster.apply(webPod('server', { nodeName: 'w1-k8s' }));
  await cluster.apply(clients.map((client) => webPod(client, { nodeName: 'm-k8s' })).join('\n'));
  await cluster.kubectl('expose', 'pod/server', '--port=80', '--target-port=8080');
  await cluster.waitFor('default', 'condition=Ready', 'pods', '--all');
  await expectTunnel(cluster, device);
  await expectResults(cluster, 'server', 'server', 'server');

  step('NetworkPolicies restrict ingress and egress');
  await cluster.apply(policies);
  await expectResults(cluster, 'server', 'dropped', 'dropped');

  step('the network and the policies work after a restart of the nodes');
  await cluster.coxswain('stop');
  await cluster.coxswain('start');
  await expectResults(cluster, 'server', 'dropped', 'dropped');
  await expectTunnel(cluster, device);

  step('deleting the policies lets the traffic through again');
  await cluster.kubectl('delete', 'networkpolicies', '--all');
  await expectResults(cluster, 'server', 'server', 'server');
}

function kernelHasIpip(): boolean {
  const modules = `/lib/modules/${release()}/modules.dep`;
  return existsSync('/sys/module/ipip') || (existsSync(modules) && readFileSync(modules, 'utf8').includes('/ipip.ko'));
}

export const calico = defineProject({
  name: 'calico',
  version,
  manifests: { 'calico-vxlan.yaml': `${published}/calico-vxlan.yaml` },
  createFlags,
  async scenario(cluster, files) {
    await install(cluster, files['calico-vxlan.yaml']);
    // The manifest encapsulates only between subnets, and the nodes share one.
    await cluster.kubectl('patch', pool, '--type=merge', '--patch={"spec":{"vxlanMode":"Always"}}');
    await checkNetwork(cluster, 'vxlan.calico');
  },
});

/** Calico's default manifest, which distributes routes with BGP. */
export const calicoIpip = defineProject({
  name: 'calico-ipip',
  version,
  manifests: { 'calico.yaml': `${published}/calico.yaml` },
  createFlags,
  missingHostFeature: () => (kernelHasIpip() ? undefined : 'the kernel module ipip'),
  async scenario(cluster, files) {
    await install(cluster, files['calico.yaml']);
    await checkNetwork(cluster, 'tunl0');
  },
});
