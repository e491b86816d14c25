/** Translates kind's v1alpha4 configuration, as `kind-file.ts` has decoded it. An unsupported field is an error. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { JsonValue } from '../../../base/json.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { OptionError } from '../../../base/option-error.ts';
import { isIpv6, parseRangeList, rangesOf } from '../config/address-ranges.ts';
import type { HostMount } from '../config/cluster-settings.ts';
import { apiPort, nodeSpecsOf } from '../contracts/topology.ts';
import { type ClusterConfig, type ClusterSpec } from './cluster-spec.ts';
import { Fields } from './config-fields.ts';
import { applyKubeadmPatches } from './kind-patches.ts';
import { applyContainerdPatches } from './kind-containerd.ts';
import { withoutGraduatedGates } from './kind-gates.ts';
import { reject, Translation, unlessEmpty, unsupported, type KindNode } from './kind-translation.ts';
import { choiceOf, hostMount, hostPathOf, nodePathOf, portMapping, withSource } from './spec-values.ts';
import { versionOfImage } from './kind-image-version.ts';

/** Like Docker, Coxswain creates a missing directory. It does not create what looks like a file, or is the system's. */
const isNewDirectory = (file: string): boolean =>
  !existsSync(file) && path.extname(file) === '' && !/^\/(dev|proc|sys|run|var\/run|lib|usr|etc|boot)(\/|$)/.test(file);

/** Elsewhere, the path would be that of a new, empty directory below the working directory. */
function rejectWindowsPath(hostPath: string): void {
  if (process.platform === 'win32' || !/^([A-Za-z]:[\\/]|\.{0,2}\\)/.test(hostPath)) return;
  throw new OptionError(`"${hostPath}" is a Windows path; change hostPath to a path of this host`);
}

/** kind files move these out of a node's container for speed. A copy of the cluster could not share them. */
const tunedDirectories = ['/var/lib/containerd', '/var/lib/etcd'];
/** A script would miss their files on the host. */
const nodeDirectories = ['/var/lib/kubelet', '/var/log'];
const inStateDirectory = "nodes keep that directory in the cluster's state directory";

function propagationOf(mount: Fields, result: Translation): Pick<HostMount, 'followsHost'> {
  const mode = mount.parsed('propagation', (text) => choiceOf(text, ['None', 'HostToContainer', 'Bidirectional']));
  if (mode === 'Bidirectional') {
    result.warnings.push(`${mount.pathOf('propagation')}: the host does not see the mounts that the node makes`);
  }
  return mode === undefined || mode === 'None' ? {} : { followsHost: true };
}

/** Returns undefined for a mount that is left out. */
function mountOf(mount: Fields, directory: string, result: Translation): HostMount | undefined {
  if (mount.boolean('selinuxRelabel') === true) {
    result.warnings.push(`${mount.pathOf('selinuxRelabel')} is not needed: SELinux does not confine the nodes`);
  }
  const propagation = propagationOf(mount, result);
  const [given, nodePath] = [mount.required('hostPath'), mount.required('containerPath')];
  if (tunedDirectories.includes(nodePathOf(nodePath))) {
    result.warnings.push(`the mount at ${nodePath} is ignored: ${inStateDirectory}, until the cluster is deleted`);
    return undefined;
  }
  if (nodeDirectories.includes(nodePathOf(nodePath))) throw unsupported(`a mount at ${nodePath}`, inStateDirectory);
  rejectWindowsPath(given);
  const [hostPath, readOnly] = [hostPathOf(given, directory), mount.boolean('readOnly') ?? false];
  if (!isNewDirectory(hostPath)) {
    return { ...hostMount({ hostPath: given, nodePath, readOnly }, directory), ...propagation };
  }
  result.directories.push(hostPath);
  return { hostPath, nodePath: nodePathOf(nodePath), readOnly, ...propagation };
}

function applyMounts(nodes: readonly KindNode[], directory: string, result: Translation): void {
  const ofNodes = nodes.flatMap(({ name, fields }) => {
    const listed = fields.list('extraMounts', (item, source) => [new Fields(item, 'any', source), source] as const);
    const mounts = (listed ?? []).map(([mount, source]) => withSource(source, () => mountOf(mount, directory, result)));
    return mounts.flatMap((mount) => (mount === undefined ? [] : { node: name, mount }));
  });
  for (const row of ofNodes) {
    const same = ofNodes.filter(({ mount }) => JSON.stringify(mount) === JSON.stringify(row.mount));
    // Workers that are added later also get a mount that every node has.
    if (new Set(same.map(({ node }) => node)).size < nodes.length) result.mounts.push({ ...row.mount, node: row.node });
    else if (row === same[0]) result.mounts.push(row.mount);
  }
}

function applyNode(node: KindNode, result: Translation): void {
  const { fields, name } = node;
  reject(fields, 'gpus', 'nodes have no GPUs');
  fields.list('extraPortMappings', (item, source) => {
    const port = new Fields(item, 'any', source);
    const protocol = port.string('protocol');
    if (protocol?.toUpperCase() === 'SCTP') throw unsupported(source, 'SCTP is not forwarded');
    // For kind, 0 and -1 mean any free port.
    const hostPort = Math.max(port.number('hostPort') ?? 0, 0);
    const containerPort = port.number('containerPort') ?? 0;
    const listenAddress = port.string('listenAddress');
    result.ports.push(
      withSource(source, () => portMapping({ hostPort, containerPort, listenAddress, protocol, node: name })),
    );
  });
  const labels = fields.mapping('labels');
  const value = labels.names.map((key) => `${key}=${labels.scalar(key)}`).join(',');
  if (value !== '') result.extraArgs.push({ component: 'kubelet', name: 'node-labels', value, node: name });
  applyKubeadmPatches(fields, [node], result);
}

/** Translates `ipFamily`, `podSubnet` and `serviceSubnet` of a kind file's `networking`. */
function kindRanges(networking: Fields): ClusterSpec {
  const family = networking.parsed('ipFamily', (text) => choiceOf(text || 'ipv4', ['ipv4', 'ipv6', 'dual'])) ?? 'ipv4';
  if (family === 'ipv6') {
    throw new OptionError(`${networking.pathOf('ipFamily')}: IPv6-only clusters are not supported; use "dual"`);
  }
  const rangesIn = (name: string, fallback: string): string | undefined => {
    const [source, text] = [networking.pathOf(name), networking.string(name)];
    if (text === undefined || text === '') return undefined;
    const given = text.split(',');
    const [ipv4, ipv6] = [given.filter((cidr) => !isIpv6(cidr)), given.filter(isIpv6)];
    if (family === 'ipv4' && ipv6.length > 0) {
      throw new OptionError(`${source}: an IPv6 range needs ${networking.pathOf('ipFamily')} to be "dual"`);
    }
    if (ipv4.length > 0 && isIpv6(given[0] ?? '')) {
      throw new OptionError(`${source}: IPv6 cannot be the primary family; put the IPv4 range first`);
    }
    const list = [...(ipv4.length > 0 ? ipv4 : [fallback]), ...ipv6];
    return withSource(source, () => parseRangeList(list.join()));
  };
  const defaults = rangesOf({});
  return {
    ipFamily: family === 'ipv4' ? undefined : 'dual',
    podNetworkCidr: rangesIn('podSubnet', defaults.pods[0]),
    serviceCidr: rangesIn('serviceSubnet', defaults.services[0]),
  };
}

function networkingOf(fields: Fields, result: Translation): ClusterSpec {
  reject(fields, 'dnsSearch', 'the DNS search domains of nodes cannot be set');
  const mode = fields.parsed('kubeProxyMode', (text) => choiceOf(text, ['iptables', 'ipvs', 'nftables', 'none']));
  if (mode === 'ipvs' || mode === 'nftables')
    result.extraArgs.push({ component: 'kube-proxy', name: 'proxy-mode', value: mode });
  if (fields.boolean('disableDefaultCNI') === true) result.disable.push('node-network');
  if (mode === 'none') result.disable.push('kube-proxy');
  return { apiPort: apiPortOf(fields, result), ...kindRanges(fields) };
}

/** An address other than 127.0.0.1 gets a port mapping, and a place in the certificate. See named/context-server.ts. */
function apiPortOf(networking: Fields, result: Translation): number | undefined {
  // For kind, 0 and -1 mean any free port.
  const hostPort = Math.max(networking.number('apiServerPort') ?? 0, 0);
  const listenAddress = networking.string('apiServerAddress') ?? '127.0.0.1';
  if (listenAddress === '127.0.0.1' || listenAddress === 'localhost') return hostPort || undefined;
  const source = networking.pathOf('apiServerAddress');
  result.ports.push(withSource(source, () => portMapping({ listenAddress, hostPort, containerPort: apiPort })));
  result.kubeadmPatches.push({
    kind: 'ClusterConfiguration',
    node: 'm-k8s',
    fields: { apiServer: { certSANs: [listenAddress] } },
  });
  return undefined;
}

/** Returns the file's nodes with their Coxswain names, control plane first. Like kind, it defaults to one node. */
function nodesOf(cluster: Fields): readonly KindNode[] {
  const listed = cluster.list('nodes', (item, source) => new Fields(item, 'any', source)) ?? [];
  const all = listed.length === 0 ? [new Fields({}, [], 'nodes[0]')] : listed;
  const isWorker = (node: Fields): boolean =>
    node.parsed('role', (role) => choiceOf(role, ['control-plane', 'worker'])) === 'worker';
  const [controls, workers] = [all.filter((node) => !isWorker(node)), all.filter(isWorker)];
  if (controls.length < 1 || controls.length > 5)
    throw new OptionError(`nodes: must have 1 to 5 control-plane nodes, not ${controls.length}`);
  const specs = nodeSpecsOf(controls.length, workers.length);
  return [...controls, ...workers].map((fields, index) => ({ name: specs[index]?.name ?? '', fields }));
}

function versionOfNodes(nodes: readonly KindNode[]): KubernetesVersion | undefined {
  const versions = new Set(nodes.flatMap(({ fields }) => fields.parsed('image', versionOfImage) ?? []));
  if (versions.size > 1) {
    throw new OptionError(`nodes: all must run one Kubernetes version, not ${[...versions].join(' and ')}`);
  }
  return [...versions][0];
}

/** A kind file always implies a node, so a single one says nothing about those of a saved cluster. */
function besideSavedCluster(spec: ClusterSpec): ClusterSpec {
  const isImplied = spec.controlPlanes === 1 && spec.workers === 0;
  return isImplied ? { ...spec, controlPlanes: undefined, workers: undefined } : spec;
}

export interface KindOptions {
  /** Whether the command has --from. */
  readonly isRestored?: boolean;
  /** Whether the command has --kubernetes-version, which replaces the images of the nodes too. */
  readonly hasVersion?: boolean;
  /** kind's --image, which replaces the images of the nodes. */
  readonly image?: string | undefined;
}

function requestedVersion(
  nodes: readonly KindNode[],
  { image, hasVersion }: KindOptions,
): KubernetesVersion | undefined {
  if (hasVersion === true) return undefined;
  return image ? withSource('--image', () => versionOfImage(image)) : versionOfNodes(nodes);
}

export function kindConfig(document: JsonValue | undefined, directory: string, options: KindOptions): ClusterConfig {
  const cluster = new Fields(document, 'any');
  cluster.parsed('kind', (kind) => choiceOf(kind, ['Cluster']));
  const nodes = nodesOf(cluster);
  const result = new Translation();
  const networking = networkingOf(cluster.mapping('networking'), result);
  const apis = cluster.mapping('runtimeConfig');
  const value = apis.names.map((name) => `${name}=${apis.scalar(name)}`).join(',');
  if (value !== '') result.extraArgs.push({ component: 'kube-apiserver', name: 'runtime-config', value });
  applyContainerdPatches(cluster, result);
  applyKubeadmPatches(cluster, nodes, result);
  const { isRestored = false } = options;
  const kubernetesVersion = requestedVersion(nodes, options);
  for (const node of nodes) applyNode(node, result);
  applyMounts(nodes, directory, result);
  const workers = nodes.filter(({ name }) => name.startsWith('w')).length;
  const featureGates = cluster.switches('featureGates') ?? {};
  const requested: ClusterSpec = {
    ...networking,
    ...result.ranges,
    kubernetesVersion,
    controlPlanes: nodes.length - workers,
    workers,
    featureGates: Object.keys(featureGates).length === 0 ? undefined : featureGates,
    disable: unlessEmpty([...new Set(result.disable)]),
    extraArgs: unlessEmpty(result.extraArgs),
    extraVolumes: unlessEmpty(result.extraVolumes),
    kubeadmPatches: unlessEmpty(result.kubeadmPatches),
    ports: unlessEmpty(result.ports),
    mounts: unlessEmpty(result.mounts),
    mirrors: unlessEmpty(result.mirrors),
  };
  const hasVersion = kubernetesVersion !== undefined || options.hasVersion === true;
  const spec = hasVersion ? requested : withoutGraduatedGates(requested, result);
  return {
    name: cluster.string('name'),
    spec: isRestored ? besideSavedCluster(spec) : spec,
    directories: unlessEmpty(result.directories),
    warnings: [...new Set(result.warnings)],
  };
}
