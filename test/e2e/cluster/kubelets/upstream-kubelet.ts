import { copyFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { clusterNode, eventually, kubectl, readyNode, repository, stateDirectory } from '../cluster.ts';

/** test/integration/clients/fetch-client-go.sh downloads it if micromamba is installed. */
export const upstreamKubelet = process.env['KUBELET_BIN'] ?? path.join(repository, '.cache/clients/kubelet');

const program = '/var/lib/upstream-kubelet';
const pidFile = '/run/upstream-kubelet.pid';

async function shell(node: string, script: string): Promise<void> {
  const { code, stderr } = await clusterNode(node).exec(['bash', '-c', script]);
  if (code !== 0) throw new Error(`"${script}" exited with code ${code} on ${node}: ${stderr}`);
}

const version = async (node: string): Promise<string> =>
  kubectl('get', 'node', node, '--output=jsonpath={.status.nodeInfo.kubeletVersion}');

/** Replaces the node's kubelet with upstream's. Returns the function that undoes this. */
export async function useUpstreamKubelet(node: string, flags: readonly string[]): Promise<() => Promise<void>> {
  const own = await version(node);
  const copy = path.join(stateDirectory, 'sandbox/nodes', node, 'var-lib', path.basename(program));
  await rm(copy, { force: true });
  await copyFile(upstreamKubelet, copy);
  const command = `${program} --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf $KUBELET_KUBEADM_ARGS ${flags.join(' ')}`;
  await shell(
    node,
    `systemctl stop kubelet && . /var/lib/kubelet/kubeadm-flags.env &&
    setsid -f sh -c 'echo $$ > ${pidFile}; exec "$@"' sh ${command} > /var/log/upstream-kubelet.log 2>&1 < /dev/null`,
  );
  const until = async (isOwn: boolean): Promise<void> => {
    await eventually(
      `${node} reports the version of its new kubelet`,
      async () => version(node),
      (text) => (text === own) === isOwn,
    );
    await readyNode(node);
  };
  const undo = async (): Promise<void> => {
    await shell(
      node,
      `pid=$(cat ${pidFile}); kill $pid; while [ -e /proc/$pid/exe ]; do sleep 0.1; done
      rm ${program} ${pidFile}; systemctl start kubelet`,
    );
    await until(true);
  };
  await until(false).catch(async (err: unknown) => {
    await undo();
    throw err;
  });
  return undo;
}
