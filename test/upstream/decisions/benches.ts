import type { Bench } from './comparison.ts';

/** Keyed by the name of the recording. Each module is loaded on demand. */
export const benches: Readonly<Record<string, () => Promise<Bench>>> = {
  api: async () => import('./benches/api.ts'),
  apply: async () => import('./benches/apply.ts'),
  cel: async () => import('./benches/cel.ts'),
  certificates: async () => import('./benches/certificates.ts'),
  cronjob: async () => import('./benches/cronjob.ts'),
  custom: async () => import('./benches/custom.ts'),
  daemonset: async () => import('./benches/daemonset.ts'),
  deployment: async () => import('./benches/deployment.ts'),
  disruption: async () => import('./benches/disruption.ts'),
  endpointslices: async () => import('./benches/endpointslices.ts'),
  job: async () => import('./benches/job.ts'),
  kubelet: async () => import('./benches/kubelet.ts'),
  node: async () => import('./benches/node.ts'),
  podautoscaler: async () => import('./benches/podautoscaler.ts'),
  podgc: async () => import('./benches/podgc.ts'),
  replicaset: async () => import('./benches/replicaset.ts'),
  resources: async () => import('./benches/resources.ts'),
  scheduler: async () => import('./benches/scheduler.ts'),
  statefulset: async () => import('./benches/statefulset.ts'),
  table: async () => import('./benches/table.ts'),
  'taint-eviction': async () => import('./benches/taint-eviction.ts'),
  zones: async () => import('./benches/zones.ts'),
};
