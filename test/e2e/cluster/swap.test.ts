import { copyFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { existsSync } from 'node:fs';
import { afterAll, expect, test } from '@jest/globals';
import { apply, eventually, json, kubectl, clusterNode, readyPods, repository, type PodRow } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const upstream = process.env['KUBELET_BIN'] ?? path.join(repository, '.cache/clients/kubelet');
const node = 'w1-k8s';
const program = '/var/lib/upstream-kubelet';

const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: kept}
spec:
  replicas: 2
  selector: {matchLabels: {app: kept}}
  template:
    metadata: {labels: {app: kept}}
    spec:
      nodeName: ${node}
      containers:
      - name: web
        image: nginx
        resources: {requests: {cpu: 10m, memory: 20Mi}, limits: {memory: 128Mi}}
        # A kubelet that does not find what was granted before starts such a container again.
        resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}, {resourceName: memory, restartPolicy: RestartContainer}]
        readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}
`;

const version = async (): Promise<string> =>
  (await json<{ readonly status: { readonly nodeInfo: { readonly kubeletVersion: string } } }>('get', 'node', node))
    .status.nodeInfo.kubeletVersion;
const containers = (rows: readonly PodRow[]): readonly unknown[] =>
  rows
    .flatMap(({ status }) => status.containerStatuses ?? [])
    .map(({ containerID, restartCount }) => `${containerID} ${restartCount}`)
    .sort();

async function shell(script: string): Promise<void> {
  const { code, stderr } = await clusterNode(node).exec(['bash', '-c', script]);
  expect([code, stderr]).toEqual([0, '']);
}

afterAll(async () => {
  if (!existsSync(upstream)) return;
  await shell(`pkill -f ^${program} || true; rm -f ${program}; systemctl start kubelet`);
  await kubectl('delete', 'deployment', 'kept', '--ignore-not-found');
});

// test/integration/clients/fetch-client-go.sh downloads it if micromamba is installed.
(existsSync(upstream) ? test : test.skip)("Kubernetes' own kubelet takes over a node, and gives it back", async () => {
  await apply(manifest);
  const before = containers(await readyPods('app=kept', 2));
  const own = await version();
  const disk = path.join(repository, '.coxswain/sandbox/nodes', node, 'var-lib');
  await rm(path.join(disk, path.basename(program)), { force: true });
  await copyFile(upstream, path.join(disk, path.basename(program)));

  await shell(
    `systemctl stop kubelet && . /var/lib/kubelet/kubeadm-flags.env && setsid -f ${program} --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf $KUBELET_KUBEADM_ARGS > /var/log/upstream-kubelet.log 2>&1 < /dev/null`,
  );
  await eventually('the node says another version', version, (text) => text !== own);
  await kubectl('scale', 'deployment', 'kept', '--replicas=3');
  const during = containers(await readyPods('app=kept', 3));
  expect(during).toEqual(expect.arrayContaining([...before]));

  await shell(
    `pkill -f ^${program}; while pgrep -f ^${program} > /dev/null; do sleep 0.1; done; systemctl start kubelet`,
  );
  await eventually('the node says its own version', version, (text) => text === own);
  await kubectl('scale', 'deployment', 'kept', '--replicas=4');
  expect(containers(await readyPods('app=kept', 4))).toEqual(expect.arrayContaining([...during]));
});
