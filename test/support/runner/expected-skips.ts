/**
 * The test files that may skip tests under `make test`, because they need something that it cannot install. Any other
 * skip is a failure: the runner has installed the tools that the test needs.
 */
const needsHostFeature: Readonly<Record<string, string>> = {
  'pkg/cluster/host/cgroups.integration.test.ts': 'the cgroup v1 freezer, and cgroup v2',
  'pkg/kubelet/cgroups/systemd-cgroups.integration.test.ts': 'systemd',
  'pkg/kubelet/shutdown/logind-watch.integration.test.ts': 'systemd-logind',
  'pkg/proxy/ipvs/ipvs.integration.test.ts': 'a kernel with IP sets',
};

/** Without root on Linux, many tests cannot create their namespaces and mounts. */
export const canRunAllTests = process.platform === 'linux' && process.getuid?.() === 0;

export const isSkipExpected = (file: string): boolean => Object.hasOwn(needsHostFeature, file);
