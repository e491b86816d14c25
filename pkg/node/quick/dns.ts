import { ipFamily } from '../../base/ip-address.ts';
import type { JsonObject } from '../../base/json.ts';
import { corefile, hostNamesBlock } from '../../kubeadm/cluster/dns-addon.ts';
import { nthAddress } from '../../kubeadm/plan/control-plane-node.ts';

export const dnsReadyUrl = 'http://127.0.0.1:8181/ready';

const labels = { 'k8s-app': 'kube-dns' };
const ports = [
  { name: 'dns', port: 53, protocol: 'UDP' },
  { name: 'dns-tcp', port: 53, protocol: 'TCP' },
  { name: 'metrics', port: 9153, protocol: 'TCP' },
];

/**
 * Adapts kubeadm's Corefile for a DNS server outside a pod. It binds to the node's address: a wildcard socket would
 * reply from the pods' gateway, and pods would drop those replies. It has no lame duck period: no other replica could
 * take over, so that would only delay every stop.
 */
export function dnsCorefile(
  domain: string,
  kubeconfig: string,
  address: string,
  hostsFile: string,
  extraHosts: readonly string[] = [],
): string {
  const hostsLines = [...extraHosts, 'no_reverse', 'reload 0', 'fallthrough'].map((line) => `       ${line}\n`);
  const hostsPlugin = extraHosts.length === 0 ? '' : `    hosts /dev/null {\n${hostsLines.join('')}    }\n`;
  return (corefile(domain) + hostNamesBlock(hostsFile))
    .replaceAll('errors', `bind ${address}\n    errors`)
    .replace(/ *lameduck .*\n/, '')
    .replace('pods insecure', `kubeconfig ${kubeconfig}\n       pods insecure`)
    .replace('    prometheus', `${hostsPlugin}    prometheus`);
}

/**
 * Returns the lines that were added to a container's /etc/hosts, as by `docker run --add-host`. It omits addresses such
 * as 127.0.0.1, which mean something else in a pod.
 */
export function extraHostEntries(hostsFile: string, containerName: string): readonly string[] {
  return hostsFile.split('\n').flatMap((line) => {
    const [address = '', ...allNames] = line.replace(/#.*/, '').trim().split(/\s+/);
    const names = allNames.filter((name) => /^[\w.-]+$/.test(name) && name !== containerName);
    const isLocal = /^(127\.|::1$|f[ef]\w\w:)/i.test(address);
    return ipFamily(address) === undefined || isLocal || names.length === 0 ? [] : [`${address} ${names.join(' ')}`];
  });
}

const dnsServiceName = 'kube-dns';

/** Returns the kube-dns Service and an EndpointSlice that points to the node's address. */
export function dnsObjects(
  address: string,
  serviceCidr: string,
): readonly (readonly [path: string, object: JsonObject])[] {
  const metadata = { name: dnsServiceName, namespace: 'kube-system' };
  return [
    [
      '/api/v1/namespaces/kube-system/services',
      {
        metadata: { ...metadata, labels: { ...labels, 'kubernetes.io/cluster-service': 'true' } },
        spec: { clusterIP: nthAddress(serviceCidr, 10), ports },
      },
    ],
    [
      '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices',
      {
        metadata: { ...metadata, labels: { ...labels, 'kubernetes.io/service-name': dnsServiceName } },
        addressType: 'IPv4',
        endpoints: [{ addresses: [address], conditions: { ready: true } }],
        ports,
      },
    ],
  ];
}
