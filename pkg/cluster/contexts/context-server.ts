import { isJsonObject, textsOf } from '../../base/json.ts';
import type { PortMapping } from '../model/config/port-mappings.ts';
import { apiPort } from '../model/contracts/topology.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import { forwarderFiles, sandboxFiles, sandboxOf } from '../model/state/layout.ts';

/** Returns the mapping for kind's `apiServerAddress`: one that leads to the API server, whose certificate names it. */
function apiServerMapping({ ports = [], kubeadmPatches = [] }: ClusterSpec): PortMapping | undefined {
  const names = kubeadmPatches.flatMap(({ fields: { apiServer } }) =>
    isJsonObject(apiServer) ? textsOf(apiServer['certSANs']) : [],
  );
  return ports.find(
    ({ node, containerPort, listenAddress }) =>
      node === 'm-k8s' && containerPort === apiPort && listenAddress !== '127.0.0.1' && names.includes(listenAddress),
  );
}

const originOf = ({ listenAddress }: PortMapping): string => `https://${listenAddress.replace(/.*:.*/, '[$&]')}`;

/**
 * Returns the server for the user's kubeconfig, unless it is the cluster's own at 127.0.0.1. As in kind, it is
 * `apiServerAddress` and `apiServerPort`, because scripts and remote users replace only the address.
 */
export function contextServer(stateDirectory: string, spec: ClusterSpec): string | undefined {
  const mapping = apiServerMapping(spec);
  if (mapping === undefined) return undefined;
  const published = sandboxFiles.ports.read(sandboxOf(stateDirectory)) ?? forwarderFiles.ports.read(stateDirectory);
  const row = published?.find(
    ({ kind, servicePort, address }) =>
      kind === 'Mapping' && servicePort === apiPort && address === mapping.listenAddress,
  );
  // A stopped cluster will have its port again. A port that was not available has a row without one.
  const port = row === undefined ? mapping.hostPort : row.port;
  return port === undefined || port === 0 ? undefined : `${originOf(mapping)}:${port}`;
}

/** Whether a context with this server is the cluster's. A port that the host chooses changes with each start. */
export function isContextServer(server: unknown, spec: ClusterSpec): boolean {
  const mapping = apiServerMapping(spec);
  if (mapping === undefined || typeof server !== 'string') return false;
  const origin = originOf(mapping);
  return mapping.hostPort === 0 ? server.startsWith(`${origin}:`) : server === `${origin}:${mapping.hostPort}`;
}
