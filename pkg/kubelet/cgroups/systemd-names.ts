const suffix = '.slice';

/**
 * Returns the systemd slice name for a cgroup, as upstream's kubelet does. Hyphens separate a slice from its parent, so
 * hyphens in a name become underscores.
 *
 *   /kubepods/burstable/pod1234-ab  ->  kubepods-burstable-pod1234_ab.slice
 */
export function sliceName(cgroup: string): string {
  return `${parts(cgroup).join('-')}${suffix}`;
}

/**
 * Returns the cgroup path of the slice.
 *
 *   /kubepods/burstable  ->  /kubepods.slice/kubepods-burstable.slice
 */
export function slicePath(cgroup: string): string {
  const names = parts(cgroup);
  return names.map((_, index) => `/${names.slice(0, index + 1).join('-')}${suffix}`).join('') || '/';
}

/** Returns the last part of the cgroup's name; undefined if it is not a slice, such as the scope of a container. */
export function nameInSlice(slice: string): string | undefined {
  return slice.endsWith(suffix) ? slice.slice(0, -suffix.length).split('-').at(-1)?.replaceAll('_', '-') : undefined;
}

function parts(cgroup: string): readonly string[] {
  return cgroup
    .split('/')
    .filter((part) => part !== '')
    .map((part) => part.replaceAll('-', '_'));
}
