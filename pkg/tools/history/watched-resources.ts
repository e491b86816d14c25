import type { Resource } from '../../client/resource.ts';

const resource = (group: string, version: string, plural: string, kind: string, namespaced = true): Resource => ({
  group,
  version,
  plural,
  kind,
  namespaced,
});

/** The resources whose history is kept. Secrets and ConfigMaps are excluded because they may hold sensitive data. */
export const watchedResources: readonly Resource[] = [
  resource('', 'v1', 'nodes', 'Node', false),
  resource('', 'v1', 'pods', 'Pod'),
  resource('apps', 'v1', 'deployments', 'Deployment'),
  resource('apps', 'v1', 'replicasets', 'ReplicaSet'),
  resource('', 'v1', 'services', 'Service'),
  resource('discovery.k8s.io', 'v1', 'endpointslices', 'EndpointSlice'),
  resource('apps', 'v1', 'statefulsets', 'StatefulSet'),
  resource('apps', 'v1', 'daemonsets', 'DaemonSet'),
  resource('batch', 'v1', 'jobs', 'Job'),
  resource('batch', 'v1', 'cronjobs', 'CronJob'),
  resource('', 'v1', 'persistentvolumeclaims', 'PersistentVolumeClaim'),
  resource('', 'v1', 'resourcequotas', 'ResourceQuota'),
  resource('policy', 'v1', 'poddisruptionbudgets', 'PodDisruptionBudget'),
  resource('networking.k8s.io', 'v1', 'ingresses', 'Ingress'),
  resource('networking.k8s.io', 'v1', 'ingressclasses', 'IngressClass', false),
  resource('networking.k8s.io', 'v1', 'networkpolicies', 'NetworkPolicy'),
  resource('autoscaling', 'v2', 'horizontalpodautoscalers', 'HorizontalPodAutoscaler'),
  resource('', 'v1', 'namespaces', 'Namespace', false),
  resource('', 'v1', 'events', 'Event'),
];
