/* global test, expect */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { startControlPlane } from 'coxswain/testing';

const program = `
import sys
from kubernetes import client, config
config.load_kube_config(sys.argv[1])
core = client.CoreV1Api()
pod = client.V1Pod(metadata=client.V1ObjectMeta(name="web"), spec=client.V1PodSpec(containers=[client.V1Container(name="c", image="nginx")]))
core.create_namespaced_pod("default", pod)
while core.read_namespaced_pod("web", "default").status.phase != "Running":
    pass
print("running on", core.read_namespaced_pod("web", "default").spec.node_name)
`;

test('the Python client sees a pod start on a fake node', async () => {
  const directory = await mkdtemp(path.join(tmpdir(), 'python-'));
  const controlPlane = await startControlPlane({ nodes: 1 });
  try {
    const kubeconfig = path.join(directory, 'kubeconfig');
    await writeFile(kubeconfig, controlPlane.kubeconfig, { mode: 0o600 });
    const { stdout } = await promisify(execFile)('/usr/bin/python3', ['-c', program, kubeconfig]);
    expect(stdout.trim()).toBe('running on node-1');
  } finally {
    await controlPlane.stop();
    await rm(directory, { recursive: true });
  }
});
