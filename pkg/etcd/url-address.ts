/** Returns where to listen or connect for a URL that names its port. The URL class drops 80 and 443. */
export function urlAddress({ protocol, hostname, port }: URL): { readonly host: string; readonly port: number } {
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: port === '' ? (protocol === 'https:' ? 443 : 80) : Number(port),
  };
}

/** Returns HOST:PORT for a gRPC client, whose default port is 443 even without TLS. */
export function grpcTarget(text: string): string {
  const url = new URL(text);
  return `${url.hostname}:${urlAddress(url).port}`;
}
