/**
 * Translates the kubeadm patches of a kind file. Flags and volumes become settings, so that they are checked like those
 * of the command line. The other fields that can work are merged into kubeadm's configuration.
 */
import path from 'node:path';
import { checkDns1123Label } from '../../../api/names.ts';
import { applyJsonPatch } from '../../../api/patch/json-patch.ts';
import { readYaml } from '../../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { OptionError } from '../../../base/option-error.ts';
import type { ComponentName, ComponentVolume } from '../config/component-settings.ts';
import { parseRangeList } from '../config/address-ranges.ts';
import { apiPort } from '../contracts/topology.ts';
import { Fields } from './config-fields.ts';
import { patchDocuments } from './kind-file.ts';
import { ignoreTuning, reject, unsupported, type KindNode, type Translation } from './kind-translation.ts';
import { choiceOf } from './spec-values.ts';

/**
 * Says what to do with each field that kubeadm has: merge it, translate it with a function, or look at the fields inside
 * it.
 */
interface Rules {
  readonly [field: string]: 'merge' | ((parent: Fields, field: string) => void) | Rules;
}

const setByCoxswain = 'Coxswain determines this field';
const unknownField = 'kubeadm has no such field; check its name and its indentation';

/** Applies the rules, and returns the fields to merge. */
function applyRules(patch: Fields, rules: Rules, result: Translation): JsonObject {
  const entries = patch.names.flatMap((field): (readonly [string, JsonValue])[] => {
    const rule = Object.hasOwn(rules, field) ? rules[field] : undefined;
    if (rule === undefined) result.warnings.push(`${patch.pathOf(field)} is ignored, as in kind: ${unknownField}`);
    if (typeof rule === 'function') rule(patch, field);
    if (rule === 'merge') return [[field, patch.value(field) ?? null]];
    const inner = typeof rule === 'object' ? applyRules(patch.mapping(field), rule, result) : {};
    return Object.keys(inner).length === 0 ? [] : [[field, inner]];
  });
  return Object.fromEntries(entries);
}

/** kubeadm's v1beta3 has a mapping, and v1beta4 a list of names and values. */
function argsOfField(parent: Fields, field: string): readonly { readonly name: string; readonly value: string }[] {
  if (!Array.isArray(parent.value(field))) {
    const flags = parent.mapping(field);
    return flags.names.map((name) => ({ name, value: flags.scalar(name) }));
  }
  const listed = parent.list(field, (item, source) => new Fields(item, ['name', 'value'], source)) ?? [];
  return listed.map((arg) => ({ name: arg.required('name'), value: arg.scalar('value') }));
}

const pathTypes = ['', 'DirectoryOrCreate', 'Directory', 'FileOrCreate', 'File', 'Socket', 'CharDevice', 'BlockDevice'];

function volumeOf(component: ComponentName, item: JsonValue, source: string): ComponentVolume {
  const volume = new Fields(item, ['name', 'hostPath', 'mountPath', 'readOnly', 'pathType'], source);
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

const skip = (): void => undefined;
/** The rule for a field that Coxswain sets. A patch may only repeat kind's value, or ask for Coxswain's. */
const onlyAs =
  (...values: readonly JsonValue[]) =>
  (parent: Fields, field: string): void =>
    reject(parent, field, setByCoxswain, ...values);
const tuning =
  (result: Translation) =>
  (parent: Fields, field: string): void =>
    ignoreTuning(parent, field, result);
const heading: Rules = { apiVersion: skip, kind: skip, metadata: skip };

function clusterRules(result: Translation): Rules {
  const args = (component: ComponentName): Rules => ({
    extraArgs: (parent, field) =>
      result.extraArgs.push(...argsOfField(parent, field).map((arg) => ({ component, ...arg }))),
    extraEnvs: 'merge',
  });
  const pod = (component: ComponentName): Rules => ({
    ...args(component),
    extraVolumes: (parent, field) =>
      result.extraVolumes.push(...(parent.list(field, (item, source) => volumeOf(component, item, source)) ?? [])),
  });
  const imageRepository = (parent: Fields, field: string): void =>
    void result.warnings.push(`${parent.pathOf(field)} is not needed: the nodes have the images of the control plane`);
  const image: Rules = {
    imageRepository,
    imageTag: (parent, field) => reject(parent, field, "the nodes run Coxswain's own build of this component"),
  };
  const addOn = (name: string): Rules => ({
    disabled: (parent, field) => parent.boolean(field) === true && result.disable.push(name),
  });
  const range =
    (name: keyof Translation['ranges']) =>
    (parent: Fields, field: string): void => {
      const list = parent.parsed(field, (text) => (text === '' ? undefined : parseRangeList(text)));
      if (list !== undefined) result.ranges[name] = list;
    };
  return {
    apiServer: { ...pod('kube-apiserver'), certSANs: 'merge', timeoutForControlPlane: tuning(result) },
    controllerManager: pod('kube-controller-manager'),
    scheduler: pod('kube-scheduler'),
    etcd: {
      local: { ...args('etcd'), ...image, serverCertSANs: 'merge', peerCertSANs: 'merge', dataDir: tuning(result) },
      external: (parent, field) => reject(parent, field, 'the control-plane nodes run etcd'),
    },
    networking: { dnsDomain: 'merge', podSubnet: range('podNetworkCidr'), serviceSubnet: range('serviceCidr') },
    dns: { ...addOn('coredns'), ...image },
    proxy: addOn('kube-proxy'),
    imageRepository,
    certificatesDir: onlyAs('/etc/kubernetes/pki'),
    controlPlaneEndpoint: onlyAs(),
    featureGates: (parent, field) =>
      reject(parent, field, "these are kubeadm's own gates; those of Kubernetes go in the file's featureGates"),
    kubernetesVersion: (parent, field) => reject(parent, field, "the tag of the nodes' image selects the version"),
    clusterName: 'merge',
    encryptionAlgorithm: 'merge',
    certificateValidityPeriod: 'merge',
    caCertificateValidityPeriod: 'merge',
  };
}

function nodeRules({ name: node }: KindNode, result: Translation): Rules {
  const skipPhases = (parent: Fields, field: string): void =>
    void parent.strings(field, (phase, source) => {
      if (/^addon\/(coredns|kube-proxy)$/.test(phase)) result.disable.push(phase.replace('addon/', ''));
      else if (phase !== 'preflight') throw unsupported(source, 'only add-ons can be skipped');
    });
  const kubeletExtraArgs = (parent: Fields, field: string): void =>
    void result.extraArgs.push(
      ...argsOfField(parent, field).map((arg) => ({ component: 'kubelet' as const, node, ...arg })),
    );
  const criSocket = onlyAs('unix:///run/containerd/containerd.sock', '/run/containerd/containerd.sock');
  const localAPIEndpoint: Rules = { advertiseAddress: onlyAs(), bindPort: onlyAs(apiPort) };
  return {
    nodeRegistration: {
      kubeletExtraArgs,
      taints: 'merge',
      ignorePreflightErrors: 'merge',
      criSocket,
      name: (parent, field) => reject(parent, field, 'a node is named after its cluster and role, as in kind-worker2'),
      imagePullPolicy: tuning(result),
      imagePullSerial: tuning(result),
    },
    localAPIEndpoint,
    controlPlane: { localAPIEndpoint, certificateKey: onlyAs() },
    discovery: { timeout: tuning(result), bootstrapToken: onlyAs(), file: onlyAs(), tlsBootstrapToken: onlyAs() },
    bootstrapTokens: onlyAs(),
    certificateKey: onlyAs(),
    caCertPath: onlyAs('/etc/kubernetes/pki/ca.crt'),
    dryRun: onlyAs(false),
    skipPhases,
    timeouts: 'merge',
    patches: 'merge',
  };
}

/** The fields of the kubelet and of kube-proxy that depend on how the nodes are built. */
const nodeFields: Rules = {
  cgroupDriver: onlyAs('systemd', 'cgroupfs'),
  cgroupRoot: onlyAs('/kubelet'),
  containerRuntimeEndpoint: onlyAs('unix:///run/containerd/containerd.sock'),
  resolvConf: onlyAs('/etc/resolv.conf'),
  staticPodPath: onlyAs('/etc/kubernetes/manifests'),
  clusterCIDR: onlyAs(),
};

function componentRules(patch: Fields, result: Translation): Rules {
  const clientConnection: Rules = {
    kubeconfig: onlyAs('/var/lib/kube-proxy/kubeconfig.conf'),
    ...Object.fromEntries(['qps', 'burst', 'contentType', 'acceptContentTypes'].map((name) => [name, tuning(result)])),
  };
  return { ...Object.fromEntries(patch.names.map((name) => [name, 'merge'])), ...nodeFields, clientConnection };
}

/** `nodes` are those that the patch is for. As in kind, the first control-plane node has the cluster's configuration. */
function applyPatch(patch: Fields, source: string, nodes: readonly KindNode[], result: Translation): void {
  const kind = patch.required('kind');
  const targets = nodes.filter(({ name }) => (name === 'm-k8s') === (kind !== 'JoinConfiguration'));
  // A cluster without workers has no use for a JoinConfiguration, which is no fault of the file.
  if (targets.length === 0 && !source.startsWith('kubeadm'))
    result.warnings.push(`${source} is ignored, as in kind: this node does not use a ${kind}`);
  for (const node of targets) {
    const isOfNode = kind === 'InitConfiguration' || kind === 'JoinConfiguration';
    const own = isOfNode
      ? nodeRules(node, result)
      : kind === 'ClusterConfiguration'
        ? clusterRules(result)
        : componentRules(patch, result);
    const fields = applyRules(patch, { ...own, ...heading }, result);
    if (Object.keys(fields).length > 0) result.kubeadmPatches.push({ kind, node: node.name, fields });
  }
}

function readPatch<T>(source: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new OptionError(`${source}: ${errorMessage(cause)}`, { cause });
  }
}

/** kind's documents have fields that ours lack, so a replacement of a field is an addition. Nothing can be removed. */
function asAddition(operation: JsonValue, source: string): JsonValue {
  if (!isJsonObject(operation) || operation['op'] === 'add') return operation;
  const { op, path: pointer } = operation;
  if (op === 'replace' && typeof pointer === 'string' && !/\/(\d+|-)$/.test(pointer))
    return { ...operation, op: 'add' };
  const target = `${JSON.stringify(op)} at ${JSON.stringify(pointer)}`;
  throw unsupported(`${source}: ${target}`, 'a JSON patch can only add values, and replace fields');
}

/** Returns the merge patch that has the effect of a JSON patch on the lists and mappings that kind's documents have. */
function mergePatchOf(entry: Fields, source: string): Fields {
  const kind = entry.required('kind');
  const listed = readPatch(source, () => readYaml(entry.string('patch') ?? '') ?? []);
  const operations = Array.isArray(listed)
    ? listed.map((operation: JsonValue) => asAddition(operation, source))
    : listed;
  const extraArgs = (): JsonValue => (entry.string('version') === 'v1beta4' ? [] : {});
  const pod = (): JsonObject => ({ extraArgs: extraArgs(), extraVolumes: [] });
  const documents: Readonly<Record<string, JsonObject>> = {
    ClusterConfiguration: {
      apiServer: { ...pod(), certSANs: [] },
      controllerManager: pod(),
      scheduler: pod(),
      networking: {},
    },
    InitConfiguration: { nodeRegistration: { kubeletExtraArgs: extraArgs() } },
    JoinConfiguration: { nodeRegistration: { kubeletExtraArgs: extraArgs() } },
  };
  const patched = readPatch(source, () => applyJsonPatch({ kind, ...documents[kind] }, operations));
  const isEmptyList = (value: unknown): boolean => Array.isArray(value) && value.length === 0;
  const text = JSON.stringify(patched, (name, value: unknown) =>
    name === 'certSANs' && isEmptyList(value) ? undefined : value,
  );
  return new Fields(JSON.parse(text) as JsonValue, 'any', source);
}

/** The document that a patch is for. */
interface Target {
  readonly source: string;
  readonly kind: string;
  /** Empty for any version. */
  readonly apiVersion: string;
  readonly patch: () => Fields;
}

const formerKubeadm = 'kubeadm.k8s.io/v1beta3';
const currentKubeadm = 'kubeadm.k8s.io/v1beta4';
const apiVersions: Readonly<Record<string, readonly string[]>> = {
  ClusterConfiguration: [formerKubeadm, currentKubeadm],
  InitConfiguration: [formerKubeadm, currentKubeadm],
  JoinConfiguration: [formerKubeadm, currentKubeadm],
  KubeletConfiguration: ['kubelet.config.k8s.io/v1beta1'],
  KubeProxyConfiguration: ['kubeproxy.config.k8s.io/v1alpha1'],
};

function mismatchOf({ kind, apiVersion }: Target): string | undefined {
  const versions = Object.hasOwn(apiVersions, kind) ? apiVersions[kind] : undefined;
  if (versions === undefined) return kind === '' ? 'it names no kind' : `kubeadm has no ${kind}`;
  return apiVersion === '' || versions.includes(apiVersion)
    ? undefined
    : `its API version is not ${versions.join(' or ')}`;
}

function mergeTargets(text: string, entry: string): readonly Target[] {
  const documents = readPatch(entry, () => patchDocuments(text));
  return documents.map((document, index) => {
    const source = documents.length === 1 ? entry : `${entry}[${index}]`;
    const patch = new Fields(document, 'any', source);
    return { source, kind: patch.scalar('kind'), apiVersion: patch.scalar('apiVersion'), patch: () => patch };
  });
}

function jsonTarget(item: JsonValue, source: string): Target {
  const entry = new Fields(item, 'any', source);
  const apiVersion = ['group', 'version'].flatMap((field) => entry.string(field) ?? []).join('/');
  return { source, kind: entry.scalar('kind'), apiVersion, patch: () => mergePatchOf(entry, source) };
}

/** Applies the patches of the whole cluster, or those of one node. */
export function applyKubeadmPatches(parent: Fields, nodes: readonly KindNode[], result: Translation): void {
  const texts = parent.strings('kubeadmConfigPatches', (...row) => row) ?? [];
  const merges = texts.flatMap(([text, source]) => mergeTargets(text, source));
  const edits = parent.list('kubeadmConfigPatchesJSON6902', jsonTarget) ?? [];
  for (const targets of [merges, edits]) {
    // kind applies only the patches of the API version that it uses, so some files have each patch twice.
    const current = targets.filter(({ apiVersion }) => apiVersion === currentKubeadm).map(({ kind }) => kind);
    for (const target of targets) {
      const { source, kind, apiVersion } = target;
      if (apiVersion === formerKubeadm && current.includes(kind)) continue;
      const reason = mismatchOf(target);
      if (reason === undefined) applyPatch(target.patch(), source, nodes, result);
      else result.warnings.push(`${source} is ignored, as in kind: ${reason}`);
    }
  }
}
