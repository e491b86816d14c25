import { existsSync, statSync } from 'node:fs';
import { afterAll, expect, test } from '@jest/globals';
import { apply, kubectl, clusterNode, readyPods, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const name = `host-path-test-${process.pid}`;
const folders = ['', '/home', '/mnt', '/opt', '/srv', '/tmp', '/usr/local', '/var/data'].map(
  (parent) => `${parent}/${name}`,
);

afterAll(() => tryKubectl(['delete', 'daemonset', name, '--ignore-not-found']));

test('hostPath writes stay on the node, in any directory', async () => {
  await apply(`apiVersion: apps/v1
kind: DaemonSet
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: writer
        image: busybox:1.35
        command: [sh, -c, 'for folder in /volumes/*; do echo "$NODE" >> $folder/written; done; exec sleep 36000']
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        volumeMounts: [${folders.map((_, index) => `{name: v${index}, mountPath: /volumes/${index}}`).join(', ')}]
      volumes: [${folders.map((path, index) => `{name: v${index}, hostPath: {path: ${path}, type: DirectoryOrCreate}}`).join(', ')}]
`);
  await readyPods(`app=${name}`, 2);
  const files = folders.map((folder) => `${folder}/written`);
  for (const node of ['w1-k8s', 'w2-k8s'])
    expect((await clusterNode(node).exec(['cat', ...files])).stdout).toBe(`${node}\n`.repeat(folders.length));
  expect(folders.filter((folder) => existsSync(folder))).toEqual([]);
  await kubectl('delete', 'daemonset', name);
});

test("the user of a pod does not become the owner of the host's /dev/null", async () => {
  const owner = statSync('/dev/null').uid;
  const overrides = JSON.stringify({ spec: { securityContext: { runAsUser: owner + 1234 } } });
  await kubectl('run', name, '--image=busybox:1.35', '--restart=Never', `--overrides=${overrides}`, '--', 'true');
  await kubectl('wait', `pod/${name}`, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=2m');
  await kubectl('delete', 'pod', name);
  expect(statSync('/dev/null').uid).toBe(owner);
});
