/**
 * A file in the kubelet's root directory on a node that was restored from a saved cluster. It holds the time of the
 * save. A saved cluster has no containers, so those that started before that time start again, whatever their restart
 * policy.
 */
export const savedAtFile = 'saved-at';
