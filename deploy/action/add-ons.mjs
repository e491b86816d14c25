// The registry and the load balancer that helm/kind-action can add to a cluster.
import { readFileSync } from 'node:fs';
import { annotate, input, run, runAsRoot, saveState, setOutput, switchInput } from './runner.mjs';

const capture = { stdio: ['ignore', 'pipe', 'inherit'] };

/** @type {(node: string, namespace: string, name: string, data: Record<string, string>) => void} */
function applyConfigMap(node, namespace, name, data) {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name }, data };
  run(['coxswain', 'shell', node, '--', 'kubectl', 'apply', '-f', '-'], { input: JSON.stringify(object) });
}

/** @type {(cluster: string, hasKindNetwork: boolean) => void} */
export function addRegistry(cluster, hasKindNetwork) {
  const name = input('registry_name', 'kind-registry');
  const port = input('registry_port', '5000');
  const address = `${name}:${port}`;
  const variables = [
    `REGISTRY_HTTP_ADDR=0.0.0.0:${port}`,
    `REGISTRY_STORAGE_DELETE_ENABLED=${switchInput('registry_enable_delete')}`,
  ];
  const flags = ['--name', name, '--publish', `${port}:${port}`, ...variables.flatMap((each) => ['--env', each])];
  run(['docker', 'run', '--detach', '--restart=always', ...flags, input('registry_image', 'registry:2')]);
  saveState('registry', name);
  if (hasKindNetwork) run(['docker', 'network', 'connect', 'kind', name]);
  const hostsLine = `127.0.0.1 ${name}\n`;
  if (!readFileSync('/etc/hosts', 'utf8').includes(hostsLine))
    runAsRoot(['tee', '-a', '/etc/hosts'], { input: hostsLine });
  const write = ['sh', '-c', 'mkdir -p "$1" && cat > "$1/hosts.toml"', 'sh', `/etc/containerd/certs.d/${address}`];
  for (const node of run(['kind', 'get', 'nodes', '--name', cluster], capture).trim().split('\n'))
    run(['coxswain', 'shell', node, '--', ...write], { input: `[host."http://${address}"]\n` });
  applyConfigMap(`${cluster}-control-plane`, 'kube-public', 'local-registry-hosting', {
    'localRegistryHosting.v1': `host: "${address}"\nhostFromClusterNetwork: "${address}"\n`,
  });
  setOutput('LOCAL_REGISTRY', address);
}

/** @type {(cluster: string, hasTunnel: boolean) => void} */
export function addLoadBalancer(cluster, hasTunnel) {
  const node = `${cluster}-control-plane`;
  // Every cluster computes its pool, but a kind cluster does not use it.
  const addresses = run(['coxswain', 'shell', node, '--', 'cat', '/var/lib/kubelet/load-balancer-addresses'], capture);
  applyConfigMap(node, 'kube-system', 'load-balancer-addresses', { addresses: addresses.trim() });
  if (!hasTunnel)
    annotate('warning', 'The runner reaches load balancers only at localhost, not at their own addresses.');
}
