/** The node of a local cluster cannot choose the swap or the cgroup version of its host. kind sets these fields too. */
export const sharedKernelSettings = { failSwapOn: false, failCgroupV1: false };

/**
 * Only a local cluster's node has this directory of its supervisor. There, `sharedKernelSettings` are the defaults, so
 * that they also apply to a configuration that omits them, such as that of the user's own `kubeadm init`.
 */
export const localNodeDirectory = '/run/services/kubelet';
