/**
 * A file in the kubelet's root directory on a node that was restored from a cluster snapshot. It holds the time of the
 * snapshot. Snapshots contain no containers, so containers that started before that time are restarted regardless of
 * their restart policy.
 */
export const savedAtFile = 'saved-at';
