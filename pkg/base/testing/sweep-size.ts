/** Returns how many seeds or inputs a test tries: `full` with FULL_SWEEPS=1, which `make test-all` sets. */
export function sweepSize({ quick, full }: { readonly quick: number; readonly full: number }): number {
  return process.env['FULL_SWEEPS'] === '1' ? full : quick;
}
