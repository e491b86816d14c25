import { unifiedDiff } from '../../api/line-diff.ts';
import { installedGitVersion } from '../../base/installed-version.ts';
import type { JsonObject } from '../../base/json.ts';
import { gitVersionOf, newestKubernetesVersion, versionSteps } from '../../base/kubernetes-version.ts';
import { paddedColumns } from '../../base/padded-columns.ts';
import { nodes } from '../../client/resources.ts';
import { currentEtcdPlan } from '../control-plane/manifests.ts';
import { components, manifestFile, type Component } from '../control-plane/static-pods.ts';
import { versionOf } from '../config/cluster-version.ts';
import { dnsImage } from '../config/constants.ts';
import { controlPlaneImage, customEtcdImage } from '../plan/images.ts';
import type { UpgradeContext } from './upgrade-context.ts';
import { upgradedManifest } from './manifest-edits.ts';

export interface ManifestChange {
  readonly component: Component;
  readonly before: string;
  readonly after: string;
}

/** Returns the static pod manifests on this node that an upgrade would change. */
export async function manifestChanges(context: UpgradeContext): Promise<readonly ManifestChange[]> {
  const etcd = await currentEtcdPlan(context.node, context);
  const changes: ManifestChange[] = [];
  for (const component of components) {
    const manifest = await upgradedManifest(component, etcd, context);
    if (manifest?.isChanged === true) changes.push({ component, before: manifest.before ?? '', after: manifest.after });
  }
  return changes;
}

export async function diffText(context: UpgradeContext, contextLines: number): Promise<string> {
  return (await manifestChanges(context))
    .map(
      ({ component, before, after }) =>
        `--- ${manifestFile(component)}\n+++ new manifest\n${unifiedDiff(before, after, contextLines)}`,
    )
    .join('');
}

const tagOf = (name: string): string => name.slice(name.lastIndexOf(':') + 1);

function currentTag({ before }: { readonly before: string }): string {
  return /^\s+image: "?[^\s"]+:([^\s":]+)"?$/m.exec(before)?.[1] ?? '-';
}

export interface UpgradePlan {
  readonly text: string;
  /** The same versions, for JSON and YAML output. */
  readonly availableUpgrades: readonly JsonObject[];
}

/** Returns undefined if the cluster has the context's version, and nothing would change. */
async function planForTarget(context: UpgradeContext, clusterVersion: string): Promise<UpgradePlan | undefined> {
  const { session, node, files } = context;
  const target = node.cluster.kubernetesVersion;
  const changes = await manifestChanges(context);
  const { items } = await session.read('the nodes', (client) => client.list(nodes));
  const late = items.filter(({ status }) => status?.nodeInfo?.kubeletVersion !== target);
  if (changes.length === 0 && clusterVersion === target && late.length === 0) return undefined;
  const rows: (readonly string[])[] = [];
  for (const component of components) {
    const before = (await files.readIfExists(manifestFile(component))) ?? '';
    const changed = changes.some((change) => change.component === component);
    rows.push([
      component,
      node.nodeName,
      currentTag({ before }),
      tagOf((component === 'etcd' && customEtcdImage(node.cluster)) || controlPlaneImage(node.cluster)),
      changed ? 'yes' : 'no',
    ]);
  }
  const kubeletTable = paddedColumns([
    ['COMPONENT', 'NODE', 'CURRENT', 'TARGET'],
    ...late.map(({ metadata, status }) => [
      'kubelet',
      metadata.name ?? '',
      status?.nodeInfo?.kubeletVersion ?? '',
      target,
    ]),
  ]);
  const kubelets = [
    "Components that must be upgraded manually after you have upgraded the control plane with 'kubeadm upgrade apply':",
    kubeletTable,
  ];
  const componentTable = paddedColumns([
    ['COMPONENT', 'NODE', 'CURRENT', 'TARGET', 'MANIFEST CHANGES'],
    ...rows,
    ['kube-proxy', '', clusterVersion, target, ''],
    ['CoreDNS', '', '', tagOf(dnsImage), ''],
  ]);
  const lines = [
    ...(late.length === 0 ? [] : kubelets),
    `Upgrade to ${target}:\n`,
    componentTable,
    'You can now apply the upgrade by executing the following command:\n',
    `\tkubeadm upgrade apply ${target}\n`,
    '"kubeadm upgrade diff" shows what changes in the static pods.\n',
  ];
  const text = lines.join('\n');
  const versions = [
    ...late.map(({ metadata, status }) => ({
      name: 'kubelet',
      currentVersion: status?.nodeInfo?.kubeletVersion ?? '',
      nodeName: metadata.name,
    })),
    ...components
      .filter((name) => name !== 'etcd')
      .map((name) => ({ name, currentVersion: clusterVersion, nodeName: node.nodeName })),
    { name: 'kube-proxy', currentVersion: clusterVersion },
  ].map((version) => ({ ...version, newVersion: target }));
  return { text, availableUpgrades: [{ description: `version ${target}`, components: versions }] };
}

/** Returns the context for an upgrade to the next minor version, if there is one. */
function withNextVersion(context: UpgradeContext): UpgradeContext | undefined {
  const { cluster } = context.node;
  const [next] = versionSteps(versionOf(cluster), newestKubernetesVersion);
  if (next === undefined || next === versionOf(cluster)) return undefined;
  return { ...context, node: { ...context.node, cluster: { ...cluster, kubernetesVersion: gitVersionOf(next) } } };
}

/** Returns the output of `kubeadm upgrade plan`. With `offersNext`, it also has the next minor version. */
export async function upgradePlan(
  context: UpgradeContext,
  clusterVersion: string,
  { offersNext = false } = {},
): Promise<UpgradePlan> {
  // An interrupted upgrade must be finished first.
  const keepsVersion = versionOf(context.node.cluster) === versionOf({ kubernetesVersion: clusterVersion });
  const next = offersNext && keepsVersion ? withNextVersion(context) : undefined;
  const candidates = [
    await planForTarget(context, clusterVersion),
    next && (await planForTarget(next, clusterVersion)),
  ];
  const plans = candidates.filter((plan) => plan !== undefined);
  const lines = [
    `[upgrade/versions] Cluster version: ${clusterVersion}`,
    `[upgrade/versions] kubeadm version: ${installedGitVersion()}\n`,
    ...(plans.length === 0 ? ["Awesome, you're up-to-date! Enjoy!\n"] : plans.map(({ text }) => text)),
  ];
  return { text: lines.join('\n'), availableUpgrades: plans.flatMap(({ availableUpgrades }) => availableUpgrades) };
}
