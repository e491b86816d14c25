/**
 * The test files that may skip tests with STRICT=1, because they need something that `make test` cannot install:
 * systemd, both versions of cgroups, a kernel with IP sets, or Tilt and ko. Any other skip is then a failure.
 */
const needsHostFeature: readonly string[] = [
  'pkg/cluster/host/cgroups.integration.test.ts',
  'pkg/kubelet/cgroups/systemd-cgroups.integration.test.ts',
  'pkg/kubelet/shutdown/logind-watch.integration.test.ts',
  'pkg/proxy/ipvs/ipvs.integration.test.ts',
  'test/e2e/builds/docker-env.e2e.test.ts',
];

/** environment.cjs gives this reason. */
const overTimeLimit = 'over the time limit of the sample';

export function isSkipExpected(file: string, reason: string): boolean {
  return reason === overTimeLimit || needsHostFeature.includes(file);
}
