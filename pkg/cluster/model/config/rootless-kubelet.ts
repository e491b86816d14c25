/** Returns the flags of a kubelet whose node runs in a user namespace, or cannot create cgroups. */
export function rootlessKubeletFlags(node: {
  readonly inUserNamespace: boolean;
  readonly hasCgroups: boolean;
}): readonly string[] {
  return [
    ...(node.inUserNamespace ? ['--feature-gates=KubeletInUserNamespace=true'] : []),
    ...(node.hasCgroups ? [] : ['--cgroups-per-qos=false', '--enforce-node-allocatable=none']),
  ];
}
