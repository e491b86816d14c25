/**
 * Tells the ingress controller where the host publishes the ports of its Service, as in `80=8080,443=8443`. Redirects
 * to HTTPS need that.
 */
export const hostPortsAnnotation = 'coxswain.io/host-ports';

/** Takes the host's ports by Service port. */
export function formatHostPorts(ports: ReadonlyMap<number, number>): string {
  return [...ports]
    .sort(([a], [b]) => a - b)
    .map((pair) => pair.join('='))
    .join(',');
}

export function parseHostPorts(text = ''): ReadonlyMap<number, number> {
  return new Map(
    [...text.matchAll(/(\d{1,5})=(\d{1,5})/g)].map(([, port, hostPort]) => [Number(port), Number(hostPort)]),
  );
}
