import type { FakeKubeletOptions } from '../../../libraries/embedded/fake-nodes/fake-kubelet.ts';

/** The waiting reasons of a container that is starting normally. */
const startingReasons = new Set([undefined, 'ContainerCreating', 'PodInitializing']);

/** Makes the fake kubelet start and stop pods on Ready nodes. Pods that are already running are left as they are. */
export const kubeletOptions: Omit<FakeKubeletOptions, 'version'> = {
  adopt: ({ status }) => status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') ?? false,
  // A pod that cannot pull its image in the real cluster must not start here.
  canStart: ({ status: { containerStatuses = [], initContainerStatuses = [] } = {} }) =>
    [...containerStatuses, ...initContainerStatuses].every(({ state }) => startingReasons.has(state?.waiting?.reason)),
  // Longer than one step of the simulation, so that a Service without endpoints is noticed.
  startDelayMs: 8_000,
  stopDelayMs: 1_000,
  keepsPodsReady: true,
  heartbeatDelayMs: Infinity,
};
