/** On a busy host, containerd kills "crun delete" at any moment, and then tries again. */
import { expect, test } from '@jest/globals';
import { apply, clusterNode, kubectl, pods, readyPods } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const node = 'w1-k8s';
const pod = `apiVersion: v1
kind: Pod
metadata: {name: interrupted, labels: {app: interrupted}}
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"]}]
`;

test.each([
  ['its whole state', 'rm -r "$state"'],
  ['only its status', 'rm "$state/status"'],
])('a pod is deleted after crun has removed %s', async (_, removal) => {
  await apply(pod);
  const [row] = await readyPods('app=interrupted', 1);
  const id = row?.status.containerStatuses?.[0]?.containerID?.replace('containerd://', '');
  const script = `state=/run/containerd/runc/k8s.io/${id}
pid=$(jq .pid "$state/status")
${removal}
kill -KILL "$pid"`;
  expect(await clusterNode(node).exec(['sh', '-ec', script])).toMatchObject({ code: 0, stderr: '' });
  await kubectl('delete', 'pod', 'interrupted', '--timeout=2m');
  expect(await pods('app=interrupted')).toEqual([]);
});
