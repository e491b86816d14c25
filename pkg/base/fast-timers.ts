/** How many back-offs in a row take one second. */
const shortBackoffs = 3;

/**
 * Returns the back-off of a container, a pull or a Job with --fast-timers: 1 s, 1 s, 1 s, 2 s, 4 s and so on. It keeps
 * growing, so that a pod that always fails ends up as idle as without the setting. `failures` starts at 1.
 */
export function fastBackoffMs(failures: number): number {
  return 1000 * 2 ** Math.max(0, failures - shortBackoffs);
}
