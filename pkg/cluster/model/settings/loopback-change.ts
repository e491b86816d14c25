/** A change to the loopback ports that pods reach. It applies under the cluster's lock, so none is lost. */
export interface LoopbackChange {
  readonly allow?: readonly number[] | undefined;
  readonly close?: readonly number[] | undefined;
}

export function changedLoopbackPorts(
  ports: readonly number[],
  { allow = [], close = [] }: LoopbackChange,
): readonly number[] {
  return [...new Set([...ports, ...allow])].filter((port) => !close.includes(port));
}
