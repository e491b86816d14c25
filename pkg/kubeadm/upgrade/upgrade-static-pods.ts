import { isPodReady } from '../../api/pod.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { isAtLeast } from '../../base/kubernetes-version.ts';
import { versionOf } from '../config/cluster-version.ts';
import { waitFor } from '../connections/api.ts';
import { currentEtcdPlan } from '../control-plane/manifests.ts';
import { components, manifestFile, type Component } from '../control-plane/static-pods.ts';
import { waitForComponent } from '../control-plane/wait-healthy.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';
import { recordGenerated } from '../node/generated-files.ts';
import { renewableOf, renewCertificate } from '../pki/renew.ts';
import { backUpEtcd, backupDirectory, restoreEtcd, type EtcdBackup } from './backups.ts';
import { upgradedManifest } from './manifest-edits.ts';
import { mirrorPod } from './mirror-pods.ts';
import { type UpgradeContext, currentVersion } from './upgrade-context.ts';

/** Certificates that a component reads when it starts. */
const certificatesOf: Readonly<Record<Component, readonly string[]>> = {
  etcd: ['etcd-server', 'etcd-peer', 'etcd-healthcheck-client'],
  'kube-apiserver': ['apiserver', 'apiserver-kubelet-client', 'front-proxy-client', 'apiserver-etcd-client'],
  'kube-controller-manager': ['controller-manager.conf'],
  'kube-scheduler': ['scheduler.conf'],
};

interface RunningPod {
  /** The hash of the manifest that the kubelet runs, or undefined if it runs none. */
  readonly hash: string | undefined;
  readonly isReady: boolean;
}

async function runningPod(component: Component, context: UpgradeContext): Promise<RunningPod> {
  const pod = await mirrorPod(component, context);
  return {
    hash: pod?.metadata.annotations?.['kubernetes.io/config.hash'],
    isReady: pod !== undefined && isPodReady(pod),
  };
}

/**
 * Replaces this node's static pods one at a time, and waits for each to be healthy. A pod that does not become healthy
 * is rolled back. Up-to-date pods are skipped, so an interrupted upgrade resumes.
 */
export async function upgradeStaticPods(context: UpgradeContext): Promise<void> {
  const { files, node, printLine, dryRun, upgradesEtcd } = context;
  const etcd = await currentEtcdPlan(node, context);
  const replaced = new Map<Component, string>();
  const generated = new Map<Component, string>();
  const backups = backupDirectory('kubeadm-backup-manifests', context);
  // No component may be newer than the API server, so a downgrade replaces the API server last.
  const isDowngrade = !isAtLeast(versionOf(node.cluster), await currentVersion(context));
  for (const component of isDowngrade ? components.toReversed() : components) {
    if (component === 'etcd' && !upgradesEtcd) continue;
    const manifest = await upgradedManifest(component, etcd, context);
    if (manifest === undefined) continue;
    const { before, after: text } = manifest;
    generated.set(component, manifest.generated);
    if (text !== manifest.generated)
      printLine(`[upgrade/staticpods] Keeping the edits in "${manifestFile(component)}"`);
    if (!manifest.isChanged)
      printLine(`[upgrade/staticpods] Current and new manifests of ${component} are equal, skipping upgrade`);
    else if (dryRun)
      printLine(
        `[dryrun] Would write file "${manifestFile(component)}" with content:\n\t${text.trimEnd().replaceAll('\n', '\n\t')}`,
      );
    else {
      const data = component === 'etcd' && etcd !== undefined ? await backUpEtcd(etcd, context) : undefined;
      await replacePod(component, { before, text, backups, data }, context).catch(async (err: unknown) => {
        await rollBack(replaced, context);
        throw err;
      });
      if (before !== undefined) replaced.set(component, before);
    }
    if (!dryRun && component !== 'etcd') await waitForComponent(component, node.endpoint, context, context.timeouts);
  }
  if (dryRun) return;
  // Until now, a rollback could have restored the manifests that the previous copies belong to.
  for (const [component, text] of generated) await recordGenerated(files, manifestFile(component), text);
}

/** Rolls the control plane back to one version. etcd is not rolled back, because its data may have a newer format. */
async function rollBack(replaced: ReadonlyMap<Component, string>, { files }: UpgradeContext): Promise<void> {
  for (const [component, before] of replaced)
    if (component !== 'etcd') await files.write(manifestFile(component), before);
}

/** Renews the certificates that a component reads when it starts. */
async function renewCertificates(
  component: Component,
  { files, node, printLine, clock }: UpgradeContext,
): Promise<void> {
  for (const row of renewableOf(node.cluster).filter(({ name }) => certificatesOf[component].includes(name))) {
    printLine(`[upgrade/staticpods] Renewing ${row.name} certificate`);
    await renewCertificate(row, node.cluster, { files, nowMs: clock.nowMs() });
  }
}

interface Replacement {
  readonly before: string | undefined;
  readonly text: string;
  /** The directory for the old manifest. */
  readonly backups: string;
  /** Set only for etcd. */
  readonly data: EtcdBackup | undefined;
}

async function replacePod(
  component: Component,
  { before, text, backups, data }: Replacement,
  context: UpgradeContext,
): Promise<void> {
  const { files, printLine, clock, timeouts } = context;
  const waiting = {
    timeoutMs: parseDurationMs(timeouts.upgradeManifests),
    intervalMs: 250,
    clock,
    onProgress: (line: string) => printLine(`[upgrade/staticpods] ${line}`),
  };
  // Without the old hash, the old pod would be mistaken for the new one.
  const old = await waitFor(`the mirror pod of ${component}`, () => runningPod(component, context), waiting);
  if (context.renewsCertificates) await renewCertificates(component, context);
  const backup = `${backups}/${component}.yaml`;
  if (before !== undefined) await files.write(backup, before);
  await files.write(manifestFile(component), text);
  printLine(
    `[upgrade/staticpods] Moving new manifest to "${manifestFile(component)}" and backing up old manifest to "${backup}"`,
  );
  printLine('[upgrade/staticpods] Waiting for the kubelet to restart the component');
  try {
    await waitFor(
      `the kubelet to run the new ${component}`,
      async () => {
        const { hash, isReady } = await runningPod(component, context);
        return isReady && hash !== undefined && hash !== old.hash ? true : undefined;
      },
      waiting,
    );
  } catch (cause) {
    if (before !== undefined) await files.write(manifestFile(component), before);
    // Restoring loses the writes since the backup, so it is only for an old etcd that cannot open what the new one
    // wrote.
    if (before !== undefined && data !== undefined) {
      const isBack = async (): Promise<true | undefined> => {
        const { hash, isReady } = await runningPod(component, context);
        return (isReady && hash === old.hash) || undefined;
      };
      await waitFor('the previous etcd', isBack, waiting).catch(() => restoreEtcd(data, before, context));
    }
    throw new KubeadmError(
      'failed',
      `couldn't upgrade control plane. kubeadm has tried to recover everything into the earlier state. Errors faced: ${explain(cause)}; /var/log/pods holds the logs of the new ${component}`,
    );
  }
  printLine(`[upgrade/staticpods] Component "${component}" upgraded successfully!`);
}
