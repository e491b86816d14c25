import { parseDurationMs } from '../../base/duration.ts';
import { pods } from '../../client/resources.ts';
import { waitFor } from '../connections/api.ts';
import type { ClusterSession } from '../cluster/session.ts';
import type { Timeouts } from '../config/kinds.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { peerUrl, readEtcdPlan, singleMember, type EtcdPlan } from '../control-plane/etcd-plan.ts';
import { writeManifest } from '../control-plane/manifests.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import type { RunContext } from '../node/run-context.ts';
import {
  connectEtcd,
  memberAt,
  type EtcdClusterMember,
  type EtcdCredentials,
  type EtcdMembership,
} from '../connections/etcd-members.ts';

const clientUrls = 'kubeadm.kubernetes.io/etcd.advertise-client-urls';

/** Reads one file after the other, so that an error always names the first that is missing. */
export async function etcdCredentials(files: NodeFiles, certificatesDir: string): Promise<EtcdCredentials> {
  const read = (name: string): Promise<string> => files.read(`${certificatesDir}/etcd/${name}`);
  return {
    ca: await read('ca.crt'),
    cert: await read('healthcheck-client.crt'),
    key: await read('healthcheck-client.key'),
  };
}

/** Returns the client URLs of all etcd members, read from their mirror pods. */
async function knownEndpoints(session: ClusterSession): Promise<readonly string[]> {
  const { items } = await session.client.list(pods, {
    namespace: 'kube-system',
    labelSelector: 'component=etcd,tier=control-plane',
  });
  return items.flatMap(({ metadata }) => metadata.annotations?.[clientUrls]?.split(',') ?? []);
}

/**
 * Joins this node's etcd to the cluster: adds it as a learner, starts it, and promotes it once it has caught up. Each
 * step is skipped if it is already done.
 */
export async function joinEtcd(
  node: ControlPlaneNode,
  session: ClusterSession,
  timeouts: Timeouts,
  context: RunContext,
): Promise<void> {
  const { files, clock, printLine } = context;
  const own = singleMember(node);
  const peer = peerUrl(node.endpoint.advertiseAddress, own);
  const timeoutMs = parseDurationMs(timeouts.etcdAPICall);
  const credentials = await etcdCredentials(files, node.cluster.certificatesDir);
  const endpoints = await waitFor(
    'the etcd pods of the control plane',
    async () => {
      const found = (await knownEndpoints(session)).filter(
        (url) => !url.includes(`//${node.endpoint.advertiseAddress}:`),
      );
      return found.length === 0 ? undefined : found;
    },
    { timeoutMs, clock },
  );
  const etcd = (context.connectEtcd ?? connectEtcd)(endpoints, credentials);
  const manifest = await files.readIfExists(manifestFile('etcd'));
  if (manifest === undefined) {
    const hasData = !(await files.isEmptyDirectory(own.dataDir));
    const members = await waitFor('etcd to accept the new member', () => announce(etcd, peer, { hasData, printLine }), {
      timeoutMs,
      intervalMs: 500,
      clock,
      onProgress: (line) => printLine(`[etcd] ${line}`),
    });
    const plan: EtcdPlan = {
      members: [own],
      initialCluster: initialCluster(members, peer, own.name),
      state: 'existing',
    };
    printLine('[etcd] Creating static Pod manifest for "etcd"');
    await writeManifest('etcd', node, plan, context);
  } else if (!readEtcdPlan(manifest).initialCluster.includes(`=${peer}`))
    throw new KubeadmError(
      'failed',
      `${manifestFile('etcd')} belongs to another cluster; run "kubeadm reset" to remove it`,
    );
  printLine('[etcd] Waiting for the new etcd member to join the cluster. This can take up to 4m0s');
  await waitFor(
    'the new etcd member to catch up (see its logs in /var/log/pods)',
    async () => {
      const member = memberAt(await etcd.list(), peer);
      if (!member.isLearner) return true;
      if (member.name === '') throw new Error('it has not started yet');
      await etcd.promote(member.id);
      return true;
    },
    {
      timeoutMs: parseDurationMs(timeouts.controlPlaneComponentHealthCheck),
      intervalMs: 200,
      clock,
      onProgress: (line) => printLine(`[etcd] ${line}`),
    },
  );
}

/** Adds the new member and returns all members. */
async function announce(
  etcd: EtcdMembership,
  peer: string,
  { hasData, printLine }: { readonly hasData: boolean; readonly printLine: (line: string) => void },
): Promise<readonly EtcdClusterMember[]> {
  const before = await etcd.list();
  const present = before.find(({ peerURLs }) => peerURLs.includes(peer));
  // A member that lost its data must not rejoin under its old ID, because its peers rely on what it acknowledged.
  const isGone = present !== undefined && present.name !== '' && !hasData;
  if (present !== undefined && !isGone) return before;
  if (isGone) {
    printLine(`[etcd] Removing the previous member ${present.name} at this address, because its data is gone`);
    await etcd.remove(present.id);
  }
  printLine(`[etcd] Announced new etcd member joining to the existing etcd cluster: ${peer}`);
  await etcd.addLearner(peer);
  return etcd.list();
}

/** A member has no name until it starts. Ours gets its future name, and any other its ID. */
function initialCluster(members: readonly EtcdClusterMember[], ownPeer: string, ownName: string): string {
  return members
    .flatMap(({ id, name, peerURLs }) =>
      peerURLs.map((url) => `${url === ownPeer ? ownName : name === '' ? id : name}=${url}`),
    )
    .join(',');
}
