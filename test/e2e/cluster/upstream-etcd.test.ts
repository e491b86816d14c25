import { copyFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { clusterNode, createNamespace, eventually, kubectl, readyPods } from './cluster.ts';
import { etcdctl, onControlPlane } from './control-plane.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

const manifests = '/etc/kubernetes/manifests';
const parked = '/var/lib/parked';
const folder = '/var/lib/etcd-upstream';

/** Moves a static pod's manifest away, and waits until its containers have exited. */
function park(name: string, containers: string): Promise<string> {
  return onControlPlane(
    `mkdir -p ${parked}; mv ${manifests}/${name}.yaml ${parked}/; for i in $(seq 600); do crictl ps --name '${containers}' -q | grep -q . || exit 0; sleep 0.2; done; exit 1`,
  );
}

function serving(): Promise<unknown> {
  return eventually(
    'the API responds',
    () => kubectl('get', '--raw', '/readyz'),
    (text) => text.includes('ok'),
    400_000,
  );
}

/** Returns the UIDs and restart counts of the `web` pods, which must not change. */
function pods(namespace: string): Promise<string> {
  return kubectl(
    ...['get', 'pods', '-n', namespace, '-l', 'app=web', '--sort-by=.metadata.name', '-o'],
    'jsonpath={range .items[*]}{.metadata.uid} {.status.containerStatuses[0].restartCount} {end}',
  );
}

/** Only the API is interrupted: pods keep running, and no write is lost. */
test("a running cluster moves to upstream's etcd and back", async () => {
  const namespace = `moved-${Date.now()}`;
  await createNamespace(namespace);
  await kubectl('create', 'deployment', 'web', '-n', namespace, '--image=nginx:1.22.1', '--replicas=2');
  await readyPods('app=web', 2, namespace);
  const before = await pods(namespace);

  await park('kube-apiserver', '^kube-apiserver$');
  await onControlPlane(`${etcdctl} snapshot save ${parked}/move.db`);
  await park('etcd', '^etcd-');
  // Nodes do not have the host's binaries, and their /usr/bin/etcdctl is a link to Coxswain's.
  await onControlPlane('rm /usr/bin/etcdctl');
  for (const name of ['etcd', 'etcdctl'])
    copyFileSync(`/usr/bin/${name}`, clusterNode('m-k8s').pathFromHere(`/usr/bin/${name}`));
  await onControlPlane(`
    address=$(sed -n 's#.*--advertise-client-urls=https://\\(.*\\):2379#\\1#p' ${parked}/etcd.yaml)
    cluster=$(sed -n 's#.*--initial-cluster=##p' ${parked}/etcd.yaml | head -1)
    for i in 0 1 2; do
      ETCDCTL_API=3 /usr/bin/etcdctl snapshot restore ${parked}/move.db --name=etcd-$i --data-dir=${folder}/etcd-$i \\
        --initial-cluster="$cluster" --initial-advertise-peer-urls="https://$address:$((2380 + 100 * i))"
    done
    # Upstream's binary is mounted from the node. A real cluster would use an image.
    sed -E 's#^( +)- etcd$#\\1- /usr/bin/etcd#; s#path: /var/lib/etcd$#path: ${folder}#
      s#path: /livez#path: /health#
      s#^( +)volumeMounts:#&\\n\\1- { name: upstream, mountPath: /usr/bin/etcd, readOnly: true }#
      s#^( +)volumes:#&\\n\\1- { name: upstream, hostPath: { path: /usr/bin/etcd, type: File } }#' ${parked}/etcd.yaml > ${parked}/upstream.yaml
    cp ${parked}/upstream.yaml ${manifests}/etcd.yaml; mv ${parked}/kube-apiserver.yaml ${manifests}/`);
  await serving();
  expect(await onControlPlane(`${etcdctl} endpoint status -w json`)).toContain('"version":"3.4.');
  expect(await pods(namespace)).toBe(before);
  await kubectl('create', 'configmap', 'written-there', '-n', namespace, '--from-literal=a=1');

  // Switches back: the same data directories, with the original command.
  await onControlPlane(`sed 's#path: /var/lib/etcd$#path: ${folder}#' ${parked}/etcd.yaml > ${manifests}/etcd.yaml`);
  await eventually(
    "our etcd has taken over upstream's data",
    () => onControlPlane(`${etcdctl} endpoint status -w json || true`),
    (text) => /"version":"3\.[^4]/.test(text),
    400_000,
  );
  await serving();
  await kubectl('get', 'configmap', 'written-there', '-n', namespace);
  expect(await pods(namespace)).toBe(before);
  await kubectl('scale', 'deployment', 'web', '-n', namespace, '--replicas=3');
  await readyPods('app=web', 3, namespace, 300_000);
  await kubectl('delete', 'namespace', namespace, '--wait=false');
}, 900_000);
