import type { JsonObject } from '../../base/json.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { clusterText } from '../config/print.ts';
import { commonEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { kubeconfig } from '../pki/kubeconfigs.ts';
import { adminGroup, defaultNodeTokenGroup, kubeletClientUser } from '../config/constants.ts';
import { bindingObject, boundRole, rbacGroup, roleObject } from './rbac-objects.ts';

type Subject = readonly [kind: 'User' | 'Group', name: string];

const joining: readonly Subject[] = [
  ['Group', 'system:nodes'],
  ['Group', defaultNodeTokenGroup],
];

function subjects(rows: readonly Subject[]): JsonObject[] {
  return rows.map(([kind, name]) => ({ kind, name, apiGroup: rbacGroup }));
}

function clusterRoleBinding(name: string, role: string, rows: readonly Subject[]): JsonObject {
  return bindingObject({ name }, role, subjects(rows));
}

/** Returns a Role that can read one object in a namespace, and its RoleBinding. */
export function reader(
  namespace: string,
  name: string,
  [resource, object]: readonly [resource: 'configmaps' | 'secrets', name: string],
  rows: readonly Subject[],
): readonly JsonObject[] {
  const rule = { apiGroups: [''], resources: [resource], resourceNames: [object], verbs: ['get'] };
  return boundRole({ name, namespace }, [rule], subjects(rows));
}

function configMap(namespace: string, name: string, data: Readonly<Record<string, string>>): JsonObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data };
}

/** This binding alone makes kubernetes-admin an administrator. It is created with the super-admin credentials. */
export const adminBinding: JsonObject = clusterRoleBinding(adminGroup, 'cluster-admin', [['Group', adminGroup]]);

/** Allows the API server to call kubelets, for logs, exec and port-forward. Its certificate has no group. */
export const kubeletClientBinding: JsonObject = clusterRoleBinding(
  'kubeadm:apiserver-kubelet-client',
  'system:kubelet-api-admin',
  [['User', kubeletClientUser]],
);

export function kubeadmConfigObjects(cluster: ClusterConfiguration): readonly JsonObject[] {
  return [
    configMap('kube-system', 'kubeadm-config', { ClusterConfiguration: clusterText(cluster) }),
    ...reader('kube-system', 'kubeadm:nodes-kubeadm-config', ['configmaps', 'kubeadm-config'], joining.toReversed()),
  ];
}

export function kubeletConfigObjects(configuration: JsonObject): readonly JsonObject[] {
  return [
    configMap('kube-system', 'kubelet-config', { kubelet: yamlText(configuration) }),
    ...reader('kube-system', 'kubeadm:kubelet-config', ['configmaps', 'kubelet-config'], joining),
  ];
}

/** Returns the cluster-info ConfigMap, which joining nodes use for discovery. */
export function clusterInfo(node: ControlPlaneNode, caPem: string): JsonObject {
  return configMap('kube-public', 'cluster-info', {
    kubeconfig: kubeconfig('', `https://${commonEndpoint(node)}`, caPem, ''),
  });
}

/** The permissions of joining nodes, and those of the API server on their kubelets. */
export function bootstrapRbac(): readonly JsonObject[] {
  return [
    kubeletClientBinding,
    ...reader(
      'kube-public',
      'kubeadm:bootstrap-signer-clusterinfo',
      ['configmaps', 'cluster-info'],
      [['User', 'system:anonymous']],
    ),
    clusterRoleBinding('kubeadm:kubelet-bootstrap', 'system:node-bootstrapper', [['Group', defaultNodeTokenGroup]]),
    clusterRoleBinding(
      'kubeadm:node-autoapprove-bootstrap',
      'system:certificates.k8s.io:certificatesigningrequests:nodeclient',
      [['Group', defaultNodeTokenGroup]],
    ),
    clusterRoleBinding(
      'kubeadm:node-autoapprove-certificate-rotation',
      'system:certificates.k8s.io:certificatesigningrequests:selfnodeclient',
      [['Group', 'system:nodes']],
    ),
    roleObject({ name: 'kubeadm:get-nodes' }, [{ apiGroups: [''], resources: ['nodes'], verbs: ['get'] }]),
    clusterRoleBinding('kubeadm:get-nodes', 'kubeadm:get-nodes', [['Group', defaultNodeTokenGroup]]),
  ];
}
