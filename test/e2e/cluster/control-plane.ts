import { clusterNode } from './cluster.ts';

const pki = '/etc/kubernetes/pki/etcd';
/** The etcdctl command on m-k8s, with the credentials for its etcd. */
export const etcdctl = `ETCDCTL_API=3 etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;

/** Runs a script on m-k8s and returns its output; rejects when a command of it fails. */
export async function onControlPlane(script: string): Promise<string> {
  const { code, stdout, stderr } = await clusterNode('m-k8s').exec(['sh', '-ec', script]);
  if (code !== 0) throw new Error(`${script}: ${stderr}${stdout}`);
  return stdout;
}
