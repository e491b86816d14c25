import assert from 'node:assert/strict';
import { type Cluster, eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';
import { request, webContainer, webPod } from '../web-pods.ts';

const version = '1.30.3';
const agent = 'daemonset/istio-cni-node';

/** In both modes, Istio redirects a pod's inbound connections to this port. */
const proxyPort = 15_006;

/** node-network compares the CNI configuration with its own at this interval. */
const resyncMs = 30_000;

const policy = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: only-client }
spec:
  podSelector: { matchExpressions: [{ key: app, operator: In, values: [late, ambient] }] }
  ingress: [{ from: [{ podSelector: { matchLabels: { app: client } } }] }]
`;

/** The agent admits a pod only when ztunnel has acknowledged it. This stand-in acknowledges every message. */
const ztunnel = String.raw`
apiVersion: v1
kind: Pod
metadata: { name: ztunnel, namespace: istio-system }
spec:
  volumes: [{ name: sockets, hostPath: { path: /var/run/ztunnel } }]
  containers:
    - name: main
      image: python:3.11-slim
      volumeMounts: [{ name: sockets, mountPath: /sockets }]
      command:
        - python3
        - -c
        - |
          import socket
          HELLO, ACK = b'\x08\x01', b'\x0a\x00'
          agent = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
          agent.connect('/sockets/ztunnel.sock')
          agent.send(HELLO)
          while agent.recv(4096):
              agent.send(ACK)
`;

/** Returns a pod as Istio's injector leaves it, with a web server in the place of Envoy. */
function sidecarPod(name: string): string {
  const containers = [webContainer('main', 8080, name), webContainer('istio-proxy', proxyPort, 'proxy')];
  return webPod(name, { containers }, { annotations: { 'sidecar.istio.io/status': '{}' } });
}

/** Only `main` can pass the probe, so the pod becomes ready only if the kubelet's requests bypass the proxy. */
const ambientPod = webPod(
  'ambient',
  {
    containers: [
      { ...webContainer('main', 8080, 'ambient'), readinessProbe: { httpGet: { port: 8080, path: '/main' } } },
      webContainer('listener', proxyPort, 'proxy'),
    ],
  },
  { labels: { app: 'ambient', 'istio.io/dataplane-mode': 'ambient' } },
);

async function start(cluster: Cluster, ...pods: readonly string[]): Promise<void> {
  await cluster.apply(pods.join('\n'));
  await cluster.waitFor('default', 'condition=Ready', 'pods', '--selector=app');
}

async function expectResponse(cluster: Cluster, client: string, server: string, expected: string): Promise<void> {
  const address = await cluster.field('default', `pod/${server}`, '.status.podIP');
  await eventually(`the result of a request from ${client} to ${server}`, async () => {
    assert.equal(await request(cluster, client, `http://${address}:8080`), expected);
    return true;
  });
}

/** The agent becomes unready whenever its plugin is removed from the configuration. */
async function agentOutlastedResync(cluster: Cluster): Promise<boolean> {
  const since = '.items[0].status.conditions[?(@.type=="Ready")].lastTransitionTime';
  return Date.now() - Date.parse(await cluster.field('istio-system', 'pods', since)) > 1.5 * resyncMs;
}

export const istioCni = defineProject({
  name: 'istio-cni',
  version,
  manifests: { 'cni.tgz': `https://istio-release.storage.googleapis.com/charts/cni-${version}.tgz` },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    step('install the CNI agent, with ambient mode');
    const values = ['--namespace=istio-system', '--create-namespace', '--set=ambient.enabled=true'];
    await cluster.helm('upgrade', '--install', 'istio-cni', files['cni.tgz'], ...values);
    await cluster.rolledOut('istio-system');

    step('the chained plugin redirects connections to a sidecar, and leaves other pods alone');
    await start(cluster, webPod('client'), webPod('stranger'), sidecarPod('early'));
    await expectResponse(cluster, 'client', 'early', 'proxy');
    await expectResponse(cluster, 'client', 'stranger', 'stranger');

    step('it also does so later, and with a NetworkPolicy');
    await cluster.apply(policy);
    await eventually('the agent to stay ready', () => agentOutlastedResync(cluster));
    await start(cluster, sidecarPod('late'));
    await expectResponse(cluster, 'client', 'late', 'proxy');
    await expectResponse(cluster, 'stranger', 'late', 'dropped');
    const log = await cluster.kubectl('logs', '--namespace=istio-system', agent);
    assert.equal(log.match(/\(re\)writing CNI config file/g)?.length, 1);

    step("in ambient mode, the agent enters a new pod's network namespace through /var/run/netns");
    await cluster.apply(ztunnel);
    await cluster.waitFor('istio-system', 'condition=Ready', 'pod/ztunnel');
    await start(cluster, ambientPod);
    const redirection = String.raw`.metadata.annotations.ambient\.istio\.io/redirection`;
    assert.equal(await cluster.field('default', 'pod/ambient', redirection), 'enabled');
    await expectResponse(cluster, 'client', 'ambient', 'proxy');
    await expectResponse(cluster, 'stranger', 'ambient', 'dropped');
  },
});
