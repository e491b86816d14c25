import { recordGenerated } from '../node/generated-files.ts';
import type { RunContext } from '../node/run-context.ts';
import { isExternal } from '../pki/renew.ts';
import type { ControlPlaneNode, HostFacts } from '../plan/control-plane-node.ts';
import { newEtcdPlan, readEtcdPlan, type EtcdPlan } from './etcd-plan.ts';
import { componentPod, manifestFile, manifestText, type Component } from './static-pods.ts';

type ManifestContext = Pick<RunContext, 'files' | 'patches' | 'printLine'>;

/** Returns the plan in this node's etcd manifest, or a new plan. Returns undefined for external etcd. */
export async function currentEtcdPlan(
  node: ControlPlaneNode,
  { files }: Pick<RunContext, 'files'>,
): Promise<EtcdPlan | undefined> {
  if (node.cluster.etcd.external !== undefined) return undefined;
  const manifest = await files.readIfExists(manifestFile('etcd'));
  return manifest === undefined ? newEtcdPlan(node) : readEtcdPlan(manifest);
}

const trustDirectories = [
  '/etc/pki/ca-trust',
  '/etc/pki/tls/certs',
  '/etc/ca-certificates',
  '/usr/share/ca-certificates',
  '/usr/local/share/ca-certificates',
];

/** Returns the manifest that kubeadm would write, or undefined if the component has no static pod on this node. */
export async function renderManifest(
  component: Component,
  node: ControlPlaneNode,
  etcd: EtcdPlan | undefined,
  { files, patches, printLine }: ManifestContext,
): Promise<string | undefined> {
  const real = await Promise.all(trustDirectories.map((folder) => files.realPath(folder)));
  const hostFacts: HostFacts = {
    hasExternalCa: isExternal('ca', node.cluster, files),
    trustDirectories: trustDirectories.filter((_, index) => real[index] !== undefined),
  };
  const pod = componentPod(component, { ...node, hostFacts }, etcd);
  return pod === undefined ? undefined : manifestText(patches.apply(component, pod, printLine));
}

export async function writeManifest(
  component: Component,
  node: ControlPlaneNode,
  etcd: EtcdPlan | undefined,
  context: ManifestContext,
): Promise<void> {
  const text = await renderManifest(component, node, etcd, context);
  if (component !== 'etcd') context.printLine(`[control-plane] Creating static Pod manifest for "${component}"`);
  if (text === undefined) return;
  // The manifest comes last, because a join that is run again skips this step if etcd's manifest exists.
  await recordGenerated(context.files, manifestFile(component), text);
  await context.files.write(manifestFile(component), text);
}
