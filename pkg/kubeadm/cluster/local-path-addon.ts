import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { controlPlaneLabel } from '../config/constants.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { controlPlaneImage } from '../plan/images.ts';
import { bindingObject, roleObject } from './rbac-objects.ts';

const name = 'local-path-provisioner';
const namespace = 'local-path-storage';
const account = `${name}-service-account`;
const reads = ['get', 'list', 'watch'];

export const localPathKey = { namespace, name };

function role(kind: 'Role' | 'ClusterRole', rules: readonly JsonObject[]): readonly JsonObject[] {
  const scope = kind === 'Role' ? { namespace } : {};
  return [
    roleObject({ name: `${name}-role`, ...scope }, rules),
    bindingObject({ name: `${name}-bind`, ...scope }, `${name}-role`, [
      { kind: 'ServiceAccount', name: account, namespace },
    ]),
  ];
}

/** Without spaces, as on kind, because scripts change the text with sed. */
const paths = `{
  "nodePathMap":[
    {
      "node":"DEFAULT_PATH_FOR_NON_LISTED_NODES",
      "paths":["/var/local-path-provisioner"]
    }
  ]
}`;

/** It has no image, because an upgrade changes that but not the ConfigMap. */
const helperPod: JsonObject = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'helper-pod' },
  spec: {
    priorityClassName: 'system-node-critical',
    tolerations: ['NoSchedule', 'NoExecute'].map((effect) => ({ operator: 'Exists', effect })),
    containers: [{ name: 'helper-pod', imagePullPolicy: 'IfNotPresent' }],
  },
};

/**
 * kind's storage, with Coxswain's provisioner in the Deployment. The objects have the names of Rancher's manifest, so
 * applying that replaces them, as it does on kind.
 */
export function localPathObjects({ cluster }: ControlPlaneNode): readonly JsonObject[] {
  const image = controlPlaneImage(cluster);
  const labels = { app: name };
  const command = ['coxswain', name, `--helper-image=${image}`];
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: account, namespace } },
    ...role('Role', [{ apiGroups: [''], resources: ['pods'], verbs: ['get', 'create', 'delete'] }]),
    ...role('ClusterRole', [
      { apiGroups: [''], resources: ['nodes', 'persistentvolumeclaims', 'configmaps'], verbs: reads },
      { apiGroups: [''], resources: ['persistentvolumes'], verbs: [...reads, 'create', 'delete'] },
      { apiGroups: [''], resources: ['events'], verbs: ['create', 'patch'] },
      { apiGroups: ['storage.k8s.io'], resources: ['storageclasses'], verbs: reads },
      { apiGroups: ['apps'], resources: ['deployments'], verbs: reads },
    ]),
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'local-path-config', namespace },
      data: {
        'config.json': paths,
        'helperPod.yaml': yamlText(helperPod),
        setup: '#!/bin/sh\nset -eu\nmkdir -m 0777 -p "$VOL_DIR"',
        teardown: '#!/bin/sh\nset -eu\nrm -rf "$VOL_DIR"',
      },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: localPathKey,
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            serviceAccountName: account,
            nodeSelector: { 'kubernetes.io/os': 'linux' },
            tolerations: [{ key: controlPlaneLabel, operator: 'Equal', effect: 'NoSchedule' }],
            containers: [{ name, image, imagePullPolicy: 'IfNotPresent', command }],
          },
        },
      },
    },
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: 'rancher.io/local-path',
      reclaimPolicy: 'Delete',
      volumeBindingMode: 'WaitForFirstConsumer',
    },
  ];
}
