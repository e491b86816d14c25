/** Translates kind's v1alpha4 configuration. An unknown field is an error, as in kind; an unsupported one is a warning. */
import path from 'node:path';
import { checkDns1123Label } from '../../api/names.ts';
import { YamlError } from '../../api/yaml/errors.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import type { JsonValue } from '../../base/json.ts';
import { findKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { supportedVersionsText } from '../../base/parse-kubernetes-version.ts';
import type { HostMount } from '../config/cluster-settings.ts';
import type { ComponentArg, ComponentName, ComponentVolume } from '../config/component-settings.ts';
import type { PortMapping } from '../config/port-mappings.ts';
import { nodeSpecsOf } from '../contracts/topology.ts';
import { settingRows, specOf, type ClusterConfig, type ClusterSpec } from './cluster-spec.ts';
import { Fields } from './config-fields.ts';
import { withSource, hostMount, choiceOf, portMapping } from './spec-values.ts';

export const kindApiVersion = 'kind.x-k8s.io/v1alpha4';

const patchFields = ['kubeadmConfigPatches', 'kubeadmConfigPatchesJSON6902'];
const containerdFields = ['containerdConfigPatches', 'containerdConfigPatchesJSON6902'];
const known = {
  cluster: [
    ...['apiVersion', 'kind', 'name', 'nodes', 'networking', 'featureGates', 'runtimeConfig'],
    ...patchFields,
    ...containerdFields,
  ],
  node: ['role', 'image', 'labels', 'extraMounts', 'extraPortMappings', 'gpus', ...patchFields],
  networking: [
    ...['ipFamily', 'apiServerPort', 'apiServerAddress', 'podSubnet', 'serviceSubnet', 'disableDefaultCNI'],
    ...['kubeProxyMode', 'dnsSearch'],
  ],
  mount: ['containerPath', 'hostPath', 'readOnly', 'selinuxRelabel', 'propagation'],
  volume: ['name', 'hostPath', 'mountPath', 'readOnly', 'pathType'],
  port: ['containerPort', 'hostPort', 'listenAddress', 'protocol'],
};

const controlPlaneParts: Readonly<Record<string, ComponentName>> = {
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
};

interface KindNode {
  readonly name: string;
  readonly fields: Fields;
}

/** Collects the settings that several parts of the file add to. */
class Translation {
  readonly warnings: string[] = [];
  readonly extraArgs: ComponentArg[] = [];
  readonly extraVolumes: ComponentVolume[] = [];
  readonly ports: PortMapping[] = [];
  readonly mounts = new Map<string, HostMount>();

  /** Warns about a field unless it is unset or has one of the `honored` values. */
  ignore(fields: Fields, name: string, reason: string, ...honored: readonly JsonValue[]): void {
    const value = fields.value(name);
    if (value === undefined || honored.includes(value) || (Array.isArray(value) && value.length === 0)) return;
    this.warnings.push(`${fields.pathOf(name)} is ignored: ${reason}`);
  }

  ignoreOthers(fields: Fields, used: readonly string[], reason: string): void {
    for (const name of fields.names) if (!used.includes(name)) this.ignore(fields, name, reason);
  }

  /** kubeadm's v1beta3 has a mapping, and v1beta4 a list of names and values. */
  addArgs(parent: Fields, field: string, component: ComponentName, nodes?: readonly KindNode[]): void {
    const listed = (item: JsonValue, source: string): readonly [string, string] => {
      const arg = new Fields(item, ['name', 'value'], source);
      return [arg.required('name'), arg.scalar('value')];
    };
    const mapped = (flags: Fields) => flags.names.map((name) => [name, flags.scalar(name)] as const);
    const pairs = Array.isArray(parent.value(field))
      ? (parent.list(field, listed) ?? [])
      : mapped(parent.mapping(field));
    for (const [name, value] of pairs)
      this.extraArgs.push(
        ...(nodes?.map((node) => ({ component, name, value, node: node.name })) ?? [{ component, name, value }]),
      );
  }
}

const onlyFlags = 'only extraArgs, extraVolumes and kubeletExtraArgs of a kubeadm patch are supported';

const pathTypes = ['', 'DirectoryOrCreate', 'Directory', 'FileOrCreate', 'File', 'Socket', 'CharDevice', 'BlockDevice'];

function volumeOf(component: ComponentName, item: JsonValue, source: string): ComponentVolume {
  const volume = new Fields(item, known.volume, source);
  const absolute = (field: string): string => {
    const text = path.posix.normalize(volume.required(field)).replace(/\/$/, '');
    if (!text.startsWith('/')) throw new OptionError(`${volume.pathOf(field)}: must be absolute and other than /`);
    return text;
  };
  const name = volume.required('name');
  const [problem] = checkDns1123Label(name);
  if (problem !== undefined) throw new OptionError(`${volume.pathOf('name')}: ${problem}`);
  return {
    component,
    name,
    hostPath: absolute('hostPath'),
    mountPath: absolute('mountPath'),
    readOnly: volume.boolean('readOnly') ?? false,
    pathType: volume.parsed('pathType', (type) => choiceOf(type, pathTypes)),
  };
}

function clusterPatch(patch: Fields, result: Translation): void {
  for (const [field, component] of Object.entries(controlPlaneParts)) {
    const part = patch.mapping(field);
    result.addArgs(part, 'extraArgs', component);
    result.extraVolumes.push(...(part.list('extraVolumes', (item, source) => volumeOf(component, item, source)) ?? []));
    result.ignoreOthers(part, ['extraArgs', 'extraVolumes'], onlyFlags);
  }
  const etcd = patch.mapping('etcd');
  result.addArgs(etcd.mapping('local'), 'extraArgs', 'etcd');
  result.ignoreOthers(etcd.mapping('local'), ['extraArgs'], onlyFlags);
  result.ignoreOthers(etcd, ['local'], onlyFlags);
  result.ignoreOthers(patch, ['apiVersion', 'kind', 'metadata', 'etcd', ...Object.keys(controlPlaneParts)], onlyFlags);
}

/** `nodes` are those that the patches are for. As in kind, only the first control-plane node runs `kubeadm init`. */
function applyPatches(parent: Fields, nodes: readonly KindNode[], result: Translation): void {
  result.ignore(parent, 'kubeadmConfigPatchesJSON6902', 'set flags in kubeadmConfigPatches, or with --arg');
  const isFirst = ({ name }: KindNode): boolean => name === 'm-k8s';
  for (const [text, source] of parent.strings('kubeadmConfigPatches', (...row) => row) ?? []) {
    const patch = new Fields(readPatch(text, source), 'any', source);
    const kind = patch.required('kind');
    const targets = nodes.filter((node) => isFirst(node) === (kind !== 'JoinConfiguration'));
    if (!/^(Cluster|Init|Join)Configuration$/.test(kind))
      result.warnings.push(`${source} is ignored: a ${kind} cannot be patched; set the component's flags with --arg`);
    else if (targets.length === 0) result.warnings.push(`${source} is ignored: none of its nodes uses a ${kind}`);
    else if (kind === 'ClusterConfiguration') clusterPatch(patch, result);
    else {
      result.addArgs(patch.mapping('nodeRegistration'), 'kubeletExtraArgs', 'kubelet', targets);
      result.ignoreOthers(patch.mapping('nodeRegistration'), ['kubeletExtraArgs'], onlyFlags);
      result.ignoreOthers(patch, ['apiVersion', 'kind', 'metadata', 'nodeRegistration'], onlyFlags);
    }
  }
}

function readPatch(text: string, source: string): JsonValue {
  try {
    return readYaml(text);
  } catch (cause) {
    throw cause instanceof YamlError ? new OptionError(`${source}: ${cause.message}`, { cause }) : cause;
  }
}

function applyMounts(nodes: readonly KindNode[], directory: string, result: Translation): void {
  const ofNodes = nodes.flatMap(
    ({ fields }) =>
      fields.list('extraMounts', (item, source) => {
        const mount = new Fields(item, known.mount, source);
        result.ignore(mount, 'selinuxRelabel', 'mounts keep their SELinux labels', false);
        result.ignore(mount, 'propagation', 'mount propagation cannot be chosen', 'None');
        const [hostPath, nodePath] = [mount.required('hostPath'), mount.required('containerPath')];
        const readOnly = mount.boolean('readOnly') ?? false;
        return { source, mount: withSource(source, () => hostMount({ hostPath, nodePath, readOnly }, directory)) };
      }) ?? [],
  );
  for (const { source, mount } of ofNodes) {
    const first = result.mounts.get(mount.nodePath);
    if (first === undefined) {
      result.mounts.set(mount.nodePath, mount);
      if (ofNodes.filter((row) => row.mount.nodePath === mount.nodePath).length < nodes.length)
        result.warnings.push(`${source} applies to all nodes: mounts cannot be limited to one node`);
    } else if (first.hostPath !== mount.hostPath || first.readOnly !== mount.readOnly)
      result.warnings.push(`${source} is ignored: all nodes have the same mounts, and get ${first.hostPath} there`);
  }
}

function applyNode(node: KindNode, result: Translation): void {
  const { fields, name } = node;
  result.ignore(fields, 'gpus', 'nodes have no GPUs');
  fields.list('extraPortMappings', (item, source) => {
    const port = new Fields(item, known.port, source);
    const protocol = port.string('protocol') || undefined;
    if (protocol?.toUpperCase() === 'SCTP')
      return void result.warnings.push(`${source} is ignored: SCTP is not forwarded`);
    // For kind, 0 and -1 mean any free port.
    const hostPort = Math.max(port.number('hostPort') ?? 0, 0);
    const [containerPort, listenAddress] = [
      port.number('containerPort') ?? 0,
      port.string('listenAddress') || undefined,
    ];
    result.ports.push(
      withSource(source, () => portMapping({ hostPort, containerPort, listenAddress, protocol, node: name })),
    );
  });
  const labels = fields.mapping('labels');
  const value = labels.names.map((key) => `${key}=${labels.scalar(key)}`).join(',');
  if (value !== '') result.extraArgs.push({ component: 'kubelet', name: 'node-labels', value, node: name });
  applyPatches(fields, [node], result);
}

function networkingOf(fields: Fields, result: Translation): ClusterSpec {
  result.ignore(fields, 'ipFamily', 'clusters have IPv4 only', 'ipv4');
  result.ignore(fields, 'apiServerAddress', 'the API server is published at 127.0.0.1 only', '127.0.0.1');
  result.ignore(fields, 'serviceSubnet', 'Services get their addresses from 10.96.0.0/12', '10.96.0.0/12');
  result.ignore(fields, 'dnsSearch', 'the DNS search domains of nodes cannot be set');
  const subnets = fields.string('podSubnet')?.split(',') ?? [];
  if (subnets.some((subnet) => subnet.includes(':')))
    result.warnings.push(`the IPv6 range of ${fields.pathOf('podSubnet')} is ignored: clusters have IPv4 only`);
  const mode = fields.parsed('kubeProxyMode', (text) => choiceOf(text, ['iptables', 'ipvs', 'nftables', 'none']));
  if (mode === 'ipvs' || mode === 'nftables')
    result.extraArgs.push({ component: 'kube-proxy', name: 'proxy-mode', value: mode });
  const disable = [
    ...(fields.boolean('disableDefaultCNI') === true ? ['node-network'] : []),
    ...(mode === 'none' ? ['kube-proxy'] : []),
  ];
  // For kind, 0 and -1 mean any free port.
  const port = fields.number('apiServerPort') ?? 0;
  return {
    apiPort: port > 0 ? port : undefined,
    podNetworkCidr: subnets.find((subnet) => !subnet.includes(':')),
    disable: disable.length === 0 ? undefined : disable,
  };
}

/** Returns the file's nodes with their Coxswain names, control plane first. Like kind, it defaults to one node. */
function nodesOf(cluster: Fields): readonly KindNode[] {
  const listed = cluster.list('nodes', (item, source) => new Fields(item, known.node, source)) ?? [];
  const all = listed.length === 0 ? [new Fields({}, [], 'nodes[0]')] : listed;
  const isWorker = (node: Fields): boolean =>
    node.parsed('role', (role) => choiceOf(role, ['control-plane', 'worker'])) === 'worker';
  const [controls, workers] = [all.filter((node) => !isWorker(node)), all.filter(isWorker)];
  if (![1, 3, 5].includes(controls.length))
    throw new OptionError(`nodes: must have 1, 3 or 5 control-plane nodes, not ${controls.length}`);
  const specs = nodeSpecsOf(controls.length, workers.length);
  return [...controls, ...workers].map((fields, index) => ({ name: specs[index]?.name ?? '', fields }));
}

/** Returns the Kubernetes version in the tag of the first node's image, such as kindest/node:v1.37.0. */
function versionOfImages(nodes: readonly KindNode[], result: Translation): KubernetesVersion | undefined {
  const versionOf = ({ fields }: KindNode): KubernetesVersion | undefined =>
    findKubernetesVersion(/:(v[\d.]+)(@|$)/.exec(fields.string('image') ?? '')?.[1] ?? '');
  const version = nodes[0] && versionOf(nodes[0]);
  for (const node of nodes)
    if (version === undefined || versionOf(node) !== version)
      result.ignore(node.fields, 'image', `all nodes run one Kubernetes version, ${supportedVersionsText}`);
  return version;
}

/** Keeps the settings that a restored cluster can have. A kind file always implies nodes, so it cannot omit them. */
function besideSnapshot(spec: ClusterSpec, result: Translation): ClusterSpec {
  const { controlPlanes, workers } = spec;
  const hasNodes = controlPlanes !== 1 || workers !== 0;
  if (hasNodes)
    result.warnings.push('the number of nodes is ignored: the snapshot determines it; use --workers to change it');
  if (settingRows.some(({ name, isSaved }) => isSaved && name !== 'controlPlanes' && spec[name] !== undefined))
    result.warnings.push('networking, labels, feature gates and patches are ignored: the snapshot determines them');
  return specOf(({ name, isSaved }) => (isSaved || name === 'workers' ? undefined : spec[name]));
}

export function kindConfig(document: JsonValue | undefined, directory: string, hasSnapshot: boolean): ClusterConfig {
  const cluster = new Fields(document, known.cluster);
  const [nodes, result] = [nodesOf(cluster), new Translation()];
  const networking = networkingOf(cluster.mapping('networking', known.networking), result);
  const apis = cluster.mapping('runtimeConfig');
  const value = apis.names.map((name) => `${name}=${apis.scalar(name)}`).join(',');
  if (value !== '') result.extraArgs.push({ component: 'kube-apiserver', name: 'runtime-config', value });
  for (const field of containerdFields)
    result.ignore(cluster, field, 'for registries, use --mirror, --ca or --registry');
  applyPatches(cluster, nodes, result);
  const kubernetesVersion = versionOfImages(nodes, result);
  for (const node of nodes) applyNode(node, result);
  applyMounts(nodes, directory, result);
  const workers = nodes.filter(({ name }) => name.startsWith('w')).length;
  const spec: ClusterSpec = {
    ...networking,
    kubernetesVersion,
    controlPlanes: nodes.length - workers,
    workers,
    featureGates: cluster.switches('featureGates'),
    extraArgs: result.extraArgs.length === 0 ? undefined : result.extraArgs,
    extraVolumes: result.extraVolumes.length === 0 ? undefined : result.extraVolumes,
    ports: result.ports.length === 0 ? undefined : result.ports,
    mounts: result.mounts.size === 0 ? undefined : [...result.mounts.values()],
  };
  return {
    name: cluster.string('name'),
    spec: hasSnapshot ? besideSnapshot(spec, result) : spec,
    warnings: result.warnings,
  };
}
