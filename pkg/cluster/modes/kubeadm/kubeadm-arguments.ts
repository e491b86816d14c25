import { yamlText } from '../../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../../base/json.ts';
import { gitVersionOf } from '../../../base/kubernetes-version.ts';
import { rangesOf } from '../../model/config/address-ranges.ts';
import { isAtOrBelow, mountsOfNode } from '../../model/config/cluster-settings.ts';
import { argsOf, type ComponentName } from '../../model/config/component-settings.ts';
import { internalCertificateNames } from '../../model/contracts/internal-server.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { sharedDiskDocuments, sharedDiskFlags } from '../../model/config/shared-disk.ts';
import { apiPort, hostnameOfNode } from '../../model/contracts/topology.ts';
import { joinTokenFields, kubeadmConfigFile } from './join-token.ts';
import { withKubeadmPatches } from '../../model/config/kubeadm-patches.ts';
import type { CompleteSpec } from '../../model/settings/cluster-spec.ts';

const apiVersion = 'kubeadm.k8s.io/v1beta4';
const extraSans = ['127.0.0.1', 'localhost'];

/** A file keeps tokens and keys off the command line, which every user of the host can read. */
async function configFlag(node: ClusterNode, settings: CompleteSpec, documents: readonly object[]): Promise<string> {
  // The round trip through JSON drops undefined fields and empty lists.
  const used = (_: string, value: unknown): unknown => (Array.isArray(value) && value.length === 0 ? undefined : value);
  const plain = (document: object): JsonObject =>
    JSON.parse(JSON.stringify({ apiVersion, ...document }, used)) as JsonObject;
  const patched = withKubeadmPatches(documents.map(plain), node.name, settings.kubeadmPatches);
  const text = patched.map((document) => yamlText(document)).join('---\n');
  await node.writeFile(kubeadmConfigFile, text, 0o600);
  return `--config=${kubeadmConfigFile}`;
}

/** The flags that kubeadm accepts beside --config. */
async function nodeFlags(node: ClusterNode, settings: CompleteSpec): Promise<readonly string[]> {
  return [
    `--node-name=${hostnameOfNode(node)}`,
    ...(node.criSocket === undefined ? [] : [`--cri-socket=${node.criSocket}`]),
    ...(await sharedDiskFlags(node, settings.kubeadmPatches)),
  ];
}

/** Without --node-ip, a kubelet reports only one address. */
function kubeletArgs({ name, ip, ipv6 }: ClusterNode, settings: CompleteSpec): ReturnType<typeof argsOf> {
  const given = argsOf(settings, 'kubelet', name);
  const hasAddresses = ipv6 === undefined || given.some((arg) => arg.name === 'node-ip');
  return hasAddresses ? given : [{ name: 'node-ip', value: `${ip},${ipv6}` }, ...given];
}

function staticPod(settings: CompleteSpec, component: ComponentName): object {
  const extraArgs = argsOf(settings, component);
  const given = settings.extraVolumes.flatMap(({ component: owner, ...volume }) =>
    owner === component ? [volume] : [],
  );
  const uncovered = extraArgs.filter(({ value }) => !given.some(({ mountPath }) => isAtOrBelow(value, mountPath)));
  // A static pod needs each mount that contains a file that one of its flags refers to.
  const automatic = mountsOfNode(settings.mounts, 'm-k8s')
    .filter(({ nodePath }) => uncovered.some(({ value }) => isAtOrBelow(value, nodePath)))
    .map(({ nodePath, readOnly }, index) => ({
      name: `${component}-mount-${index}`,
      hostPath: nodePath,
      mountPath: nodePath,
      readOnly,
    }));
  return { extraArgs, extraVolumes: [...automatic, ...given] };
}

/** Returns the arguments of `kubeadm init`, and writes the files that they refer to on the node. */
export async function initArguments(
  control: ClusterNode,
  sharedAddress: string | undefined,
  settings: CompleteSpec,
  token: string,
): Promise<readonly string[]> {
  const { kubernetesVersion: version } = settings;
  const skipPhases = settings.disable.map((name) => `addon/${name}`);
  const kubernetesVersion = gitVersionOf(version);
  const { pods, services } = rangesOf(settings);
  const controlPlaneEndpoint = sharedAddress === undefined ? undefined : `${sharedAddress}:${apiPort}`;
  const hasOneMember = settings.etcdMembers === 1 && sharedAddress === undefined;
  const featureGates = {
    ...(hasOneMember && { SingleEtcdMember: true }),
    ...(settings.kindName !== undefined && { KindAddOns: true }),
  };
  const certSANs = [...extraSans, ...internalCertificateNames(settings.kindName)];
  const config = await configFlag(control, settings, [
    {
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: control.ip },
      bootstrapTokens: [{ token, ...joinTokenFields }],
      nodeRegistration: { kubeletExtraArgs: kubeletArgs(control, settings) },
    },
    {
      kind: 'ClusterConfiguration',
      clusterName: settings.kindName,
      kubernetesVersion,
      controlPlaneEndpoint,
      // The API server's certificate and the address of the DNS Service depend on the Service range.
      networking: { podSubnet: pods.join(), serviceSubnet: services.join() },
      featureGates: Object.keys(featureGates).length === 0 ? undefined : featureGates,
      apiServer: { certSANs, ...staticPod(settings, 'kube-apiserver') },
      controllerManager: staticPod(settings, 'kube-controller-manager'),
      scheduler: staticPod(settings, 'kube-scheduler'),
      etcd: { local: { extraArgs: argsOf(settings, 'etcd') } },
    },
    ...sharedDiskDocuments(control),
  ]);
  const skipped = skipPhases.length === 0 ? [] : [`--skip-phases=${skipPhases.join(',')}`];
  return ['init', config, '--skip-token-print', ...skipped, ...(await nodeFlags(control, settings))];
}

/** What a node needs to join a cluster. */
export interface JoinCredentials {
  /** The API server, as HOST:PORT. */
  readonly endpoint: string;
  readonly token: string;
  /** If set, the node joins the control plane. */
  readonly certificateKey?: string;
}

/** Returns the arguments of `kubeadm join`, and writes the file that they refer to on the node. */
export async function joinArguments(
  node: ClusterNode,
  { endpoint, token, certificateKey }: JoinCredentials,
  settings: CompleteSpec,
): Promise<readonly string[]> {
  const config = await configFlag(node, settings, [
    {
      kind: 'JoinConfiguration',
      // Workers start to join before the CA exists. The token's signature of cluster-info authenticates the CA.
      discovery: { bootstrapToken: { apiServerEndpoint: endpoint, token, unsafeSkipCAVerification: true } },
      nodeRegistration: { kubeletExtraArgs: kubeletArgs(node, settings) },
      ...(certificateKey !== undefined && {
        controlPlane: { localAPIEndpoint: { advertiseAddress: node.ip }, certificateKey },
      }),
    },
  ]);
  return ['join', config, ...(await nodeFlags(node, settings))];
}
