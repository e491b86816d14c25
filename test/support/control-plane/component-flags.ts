import path from 'node:path';
import { singleMemberFlags } from '../etcd-member.ts';
import type { Credentials } from './credentials.ts';

export interface FlagOptions {
  readonly dir: string;
  readonly credentials: Credentials;
  readonly ports: {
    readonly api: number;
    readonly etcdClient: number;
    readonly etcdPeer: number;
    readonly controllerManager: number;
    readonly scheduler: number;
  };
  /** Additional flags for kube-apiserver. */
  readonly apiserverFlags: readonly string[];
  /** Additional flags for kube-apiserver, kube-controller-manager and kube-scheduler. */
  readonly sharedFlags?: readonly string[];
  /** Additional flags for etcd. */
  readonly storeFlags?: readonly string[];
  /** The default, 10.244.0.0/16, has ranges for 256 nodes. */
  readonly podCidr?: string;
  /** The value of kube-controller-manager's `--controllers`. */
  readonly controllers?: string;
}

export function etcdFlags({ ports, dir, storeFlags = [] }: FlagOptions): readonly string[] {
  const clientUrl = `http://127.0.0.1:${ports.etcdClient}`;
  const peerUrl = `http://127.0.0.1:${ports.etcdPeer}`;
  return [
    ...singleMemberFlags({ name: 'test', dataDirectory: path.join(dir, 'etcd'), clientUrl, peerUrl }),
    '--initial-cluster-state=new',
    ...storeFlags,
  ];
}

export function apiserverFlags(options: FlagOptions, port: number): readonly string[] {
  const { ports, credentials, sharedFlags = [] } = options;
  return [
    `--etcd-servers=http://127.0.0.1:${ports.etcdClient}`,
    '--bind-address=127.0.0.1',
    '--advertise-address=192.0.2.10',
    `--secure-port=${port}`,
    `--tls-cert-file=${credentials.servingCertFile}`,
    `--tls-private-key-file=${credentials.servingKeyFile}`,
    `--client-ca-file=${credentials.caFile}`,
    `--token-auth-file=${credentials.tokenFile}`,
    '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
    `--service-account-key-file=${credentials.serviceAccountPublicFile}`,
    `--service-account-signing-key-file=${credentials.serviceAccountKeyFile}`,
    '--service-cluster-ip-range=10.96.0.0/16',
    '--authorization-mode=Node,RBAC',
    '--enable-admission-plugins=NodeRestriction',
    '--allow-privileged=true',
    '--enable-bootstrap-token-auth=true',
    ...options.apiserverFlags,
    ...sharedFlags,
  ];
}

function clientFlags(kubeconfig: string, port: number, sharedFlags: readonly string[] = []): readonly string[] {
  return [
    `--kubeconfig=${kubeconfig}`,
    `--authentication-kubeconfig=${kubeconfig}`,
    `--authorization-kubeconfig=${kubeconfig}`,
    '--bind-address=127.0.0.1',
    `--secure-port=${port}`,
    '--leader-elect=false',
    ...sharedFlags,
  ];
}

export function schedulerFlags({ ports, credentials, sharedFlags }: FlagOptions): readonly string[] {
  return clientFlags(credentials.schedulerKubeconfig, ports.scheduler, sharedFlags);
}

export function controllerManagerFlags(options: FlagOptions): readonly string[] {
  const { ports, credentials, sharedFlags, podCidr = '10.244.0.0/16' } = options;
  return [
    ...clientFlags(credentials.controllerManagerKubeconfig, ports.controllerManager, sharedFlags),
    '--use-service-account-credentials=true',
    `--root-ca-file=${credentials.caFile}`,
    `--service-account-private-key-file=${credentials.serviceAccountKeyFile}`,
    `--cluster-signing-cert-file=${credentials.caFile}`,
    `--cluster-signing-key-file=${credentials.caKeyFile}`,
    `--controllers=${options.controllers ?? '*,bootstrapsigner,tokencleaner'}`,
    '--allocate-node-cidrs=true',
    `--cluster-cidr=${podCidr}`,
  ];
}
