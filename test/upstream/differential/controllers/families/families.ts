import type { Family } from '../history.ts';
import { garbage, namespace } from './deletion.ts';
import { endpoints } from './endpoints.ts';
import { cronJob, job } from './jobs.ts';
import { drain, nodes } from './nodes.ts';
import { autoscaler, budget, quota } from './policies.ts';
import { devices, scheduler } from './scheduling.ts';
import { volumes } from './volumes.ts';
import { daemonSet, deployment, refusals, replicas, statefulSet } from './workloads.ts';

export const families: Readonly<Record<string, Family>> = {
  deployment: { generate: deployment },
  replicas: { generate: replicas },
  statefulset: { generate: statefulSet },
  job: { generate: job },
  cronjob: { generate: cronJob },
  daemonset: { generate: daemonSet, hasEqualNodes: true },
  garbage: { generate: garbage },
  namespace: { generate: namespace, patienceMs: 30_000 },
  quota: { generate: quota },
  budget: { generate: budget },
  endpoints: { generate: endpoints },
  volumes: { generate: volumes, patienceMs: 18_000 },
  autoscaler: { generate: autoscaler, quietMs: 9000, patienceMs: 20_000, isAutoscaled: true },
  nodes: { generate: nodes },
  scheduler: { generate: scheduler },
  devices: { generate: devices },
  refusals: { generate: refusals, patienceMs: 30_000 },
  drain: { generate: drain, hasEqualNodes: true },
};
