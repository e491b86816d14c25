import type { JsonObject } from '../../../base/json.ts';
import { corefile } from '../../../kubeadm/cluster/dns-addon.ts';

export const dnsReadyUrl = 'http://127.0.0.1:8181/ready';

const labels = { 'k8s-app': 'kube-dns' };
const ports = [
  { name: 'dns', port: 53, protocol: 'UDP' },
  { name: 'dns-tcp', port: 53, protocol: 'TCP' },
  { name: 'metrics', port: 9153, protocol: 'TCP' },
];

/**
 * kubeadm's Corefile for a DNS server that runs outside of a pod. It listens on the node's own address: an answer from a
 * socket for all addresses would reach pods from that of their bridge, which they did not ask.
 */
export function dnsCorefile(domain: string, kubeconfig: string, address: string): string {
  return corefile(domain)
    .replace('errors', `bind ${address}\n    errors`)
    .replace('pods insecure', `kubeconfig ${kubeconfig}\n       pods insecure`);
}

export const dnsServiceName = 'kube-dns';

/** The Service kube-dns, which leads to the DNS server on the node's own address. */
export function dnsObjects(address: string): readonly (readonly [path: string, object: JsonObject])[] {
  const metadata = { name: dnsServiceName, namespace: 'kube-system' };
  return [
    [
      '/api/v1/namespaces/kube-system/services',
      {
        metadata: { ...metadata, labels: { ...labels, 'kubernetes.io/cluster-service': 'true' } },
        spec: { clusterIP: '10.96.0.10', ports },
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
