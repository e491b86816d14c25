/**
 * Paths in a node's directory that the host creates, replaces, removes, reads or mounts by name, from outside the node.
 * A link there would lead to the host's own files. Add to this list when a driver starts to use another path.
 */
const usedByHost: readonly RegExp[] = [
  /^[^/]*$/,
  /^(etc|cni)\/[^/]+$/,
  /^etc\/(ssl\/private|NetworkManager\/system-connections)$/,
  /^etc\/work\//,
  /^disk(\/[^/]+){1,2}$/,
  /^etc\/upper\/(containerd|keepalived|docker|coxswain)(\/|$)/,
  /^etc\/upper\/kubernetes(\/(lab-)?admin\.conf)?$/,
  /^var-lib\/(containerd|docker)(\/|$|\.images$)/,
  /^var-lib\/(cni|root|kubelet(\/(config\.yaml|saved-at))?)$/,
  /^var-log\/pods$/,
];

/** Whether the host uses this path below `lab/nodes`, so that a saved cluster may only have a file or directory there. */
export function isUsedByHost(path: string): boolean {
  const inNode = path.split('/').slice(1).join('/');
  return usedByHost.some((pattern) => pattern.test(inNode));
}
