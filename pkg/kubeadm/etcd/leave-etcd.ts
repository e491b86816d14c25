import { waitFor } from '../connections/api.ts';
import { explain } from '../config/kubeadm-error.ts';
import { readEtcdPlan } from '../control-plane/etcd-plan.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import type { RunContext } from '../node/run-context.ts';
import { connectEtcd as connectOverNetwork } from '../connections/etcd-members.ts';
import { etcdCredentials } from './join-etcd.ts';

const removalTimeoutMs = 20_000;

/**
 * Removes this node's members from an etcd cluster that has other members. Otherwise they would still count toward
 * quorum.
 */
export async function leaveEtcd(
  certificatesDir: string,
  {
    files,
    printLine,
    warn,
    dryRun,
    clock,
    connectEtcd = connectOverNetwork,
  }: Pick<RunContext, 'files' | 'printLine' | 'warn' | 'dryRun' | 'clock' | 'connectEtcd'>,
): Promise<void> {
  const manifest = await files.readIfExists(manifestFile('etcd'));
  if (manifest === undefined) {
    printLine('[reset] No etcd manifest found: there is no local etcd member to remove');
    return;
  }
  const { members, initialCluster } = readEtcdPlan(manifest);
  const own = new Set(members.map(({ name }) => name));
  const others = initialCluster
    .split(',')
    .map((row) => /^(.*)=https:\/\/(.*):(\d+)$/.exec(row))
    .filter((match) => match !== null && !own.has(match[1] ?? ''))
    .map((match) => `https://${match?.[2]}:${Number(match?.[3]) - 1}`);
  try {
    const credentials = await etcdCredentials(files, certificatesDir);
    const local = members.map(({ clientPort }) => `https://127.0.0.1:${clientPort}`);
    const present = await connectEtcd([...local, ...others], credentials).list();
    const staying = present.filter(({ name }) => !own.has(name));
    const leaving = present.filter(({ name }) => own.has(name));
    if (staying.length === 0) {
      printLine('[reset] This node has the only members of its etcd cluster; their data will be deleted');
      return;
    }
    const remaining = connectEtcd(
      staying.flatMap(({ clientURLs }) => clientURLs),
      credentials,
    );
    for (const { id, name } of leaving) {
      if (dryRun) printLine(`[dryrun] Would remove the etcd member ${name}`);
      else {
        printLine(`[reset] Removing the etcd member ${name}`);
        // etcd rejects a removal while any member has been connected for less than five seconds.
        await waitFor(`etcd to remove ${name}`, () => remaining.remove(id).then(() => true), {
          timeoutMs: removalTimeoutMs,
          intervalMs: 500,
          clock,
        });
      }
    }
  } catch (err) {
    warn(
      `[reset] Failed to remove etcd member: ${explain(err)}; remove it from another control plane node with "etcdctl member list" and "etcdctl member remove ID"`,
    );
  }
}
