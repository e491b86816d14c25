/** How the cluster's kube-proxy writes its rules. `unknown`: nobody told. */
export type ProxyMode = 'iptables' | 'nftables' | 'ipvs' | 'unknown';

/** From the ConfigMap `kube-proxy` that kubeadm writes. An empty mode is the default of Linux. */
export function proxyModeOf(configuration: string | undefined): ProxyMode {
  if (configuration === undefined) return 'unknown';
  const mode = /^mode:\s*["']?(\w*)/m.exec(configuration)?.[1] ?? '';
  if (mode === '') return 'iptables';
  return mode === 'iptables' || mode === 'nftables' || mode === 'ipvs' ? mode : 'unknown';
}

/** The cluster's domain and how long its answers are kept, from the Corefile of the cluster's DNS. */
export function zoneOf(corefile: string | undefined): { readonly name: string; readonly ttl: number } | undefined {
  const [, name, block = ''] = /^\s*kubernetes\s+([^\s{]+)[^{\n]*(\{[^}]*\})?/m.exec(corefile ?? '') ?? [];
  if (name === undefined) return undefined;
  return { name: name.replace(/\.$/, ''), ttl: Number(/^\s*ttl\s+(\d+)/m.exec(block)?.[1] ?? 5) };
}
