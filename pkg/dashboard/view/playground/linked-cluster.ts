/** What the page's address says of the cluster: `#stage?cluster=1.fVLBbt...`. Undefined for this browser's own. */
export function linkedCluster(): string | undefined {
  return new URLSearchParams(location.hash.slice(1).split('?').at(-1)).get('cluster') ?? undefined;
}

/** The address that opens this state anywhere else. */
export function linkTo(cluster: string): string {
  const address = new URL(location.href);
  address.hash = `stage?cluster=${cluster}`;
  return address.href;
}
