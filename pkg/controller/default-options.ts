import type { ControllerOptions } from './registry.ts';
import { defaultTuning } from './tuning.ts';

const secondMs = 1_000;
const yearMs = 365 * 24 * 3600 * secondMs;

/** The default settings of all controllers. The flags of kube-controller-manager show and override them. */
export const defaultOptions: Omit<ControllerOptions, 'features'> = {
  ...defaultTuning,
  clusterCidrs: [],
  serviceCidrs: [],
  allocateNodeCidrs: false,
  maskIpv4: 24,
  maskIpv6: 64,
  rootCaPem: undefined,
  serviceAccountKeyPem: undefined,
  authorities: {},
  signingDurationMs: yearMs,
  endpointsPerSliceMax: 100,
  nodeMonitorPeriodMs: 5 * secondMs,
  nodeMonitorGraceMs: 50 * secondMs,
  nodeStartupGraceMs: 60 * secondMs,
  nodeEvictionRate: 0.1,
  secondaryNodeEvictionRate: 0.01,
  largeClusterSize: 50,
  unhealthyZoneShare: 0.55,
  terminatedPodsMax: 12_500,
  legacyTokenPeriodMs: yearMs,
  workers: {},
};
