/** The mode of the cluster's kube-proxy. */
export type ProxyMode = 'iptables' | 'nftables' | 'ipvs' | 'unknown';

/** Reads the mode from kubeadm's `kube-proxy` ConfigMap. An empty mode means iptables, the default on Linux. */
export function proxyModeOf(configuration: string | undefined): ProxyMode {
  if (configuration === undefined) return 'unknown';
  const mode = /^mode:\s*["']?(\w*)/m.exec(configuration)?.[1] ?? '';
  if (mode === '') return 'iptables';
  return mode === 'iptables' || mode === 'nftables' || mode === 'ipvs' ? mode : 'unknown';
}

/** Reads the cluster domain and the record TTL from a Corefile. */
export function zoneOf(corefile: string | undefined): { readonly name: string; readonly ttl: number } | undefined {
  const [, name, block = ''] = /^\s*kubernetes\s+([^\s{]+)[^{\n]*(\{[^}]*\})?/m.exec(corefile ?? '') ?? [];
  if (name === undefined) return undefined;
  return { name: name.replace(/\.$/, ''), ttl: Number(/^\s*ttl\s+(\d+)/m.exec(block)?.[1] ?? 5) };
}
