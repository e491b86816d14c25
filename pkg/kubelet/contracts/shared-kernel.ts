/** The node of a local cluster cannot choose the swap or the cgroup version of its host. kind sets these fields too. */
export const sharedKernelSettings = { failSwapOn: false, failCgroupV1: false };

/**
 * If this variable is set, `sharedKernelSettings` are the kubelet's defaults. The start script of such a node sets it, so
 * that they also apply to a configuration that an earlier release or the user's own `kubeadm init` has written.
 */
export const sharedKernelVariable = 'COXSWAIN_SHARED_KERNEL';
