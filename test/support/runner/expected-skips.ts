/**
 * The test files that may skip tests with STRICT=1, because they need something that `make deps` cannot install:
 * systemd, both versions of cgroups, a kernel with IP sets, or Tilt and ko. Any other skip is then a failure.
 */
const needsHostFeature: readonly string[] = [
  'test/integration/host/cgroups.test.ts',
  'test/integration/kubelet/systemd-cgroups.test.ts',
  'test/integration/kubelet/logind-watch.test.ts',
  'test/integration/proxy/ipvs.test.ts',
  'test/e2e/builds/docker-env.test.ts',
];

/** The stage "containers" repeats the tests of "clients" against a server in a container, except for these. */
const needsLocalServer = 'needs a server on this host';

export function isSkipExpected(file: string, reason: string): boolean {
  return reason === needsLocalServer || needsHostFeature.includes(file);
}
