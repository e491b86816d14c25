/** Returns the cluster encoded in the URL (`#overview?cluster=1.fVLBbt...`), if there is one. */
export function linkedCluster(): string | undefined {
  return new URLSearchParams(location.hash.slice(1).split('?').at(-1)).get('cluster') ?? undefined;
}

/** Returns a URL that opens an encoded cluster in any browser. */
export function linkTo(cluster: string): string {
  const url = new URL(location.href);
  url.hash = `overview?cluster=${cluster}`;
  return url.href;
}
