/** The test files of the stages that run a part of a tier. Each entry is a pattern for paths. */

/** `make test` runs all other unit tests, including new ones. CI runs these too. Each takes several seconds of CPU. */
export const longUnitFiles: readonly string[] = [
  'cmd/ingress-controller/gateway-crds.test.ts',
  'pkg/addons/vpa/control-plane.test.ts',
  'pkg/rootfs/fetch-packages.test.ts',
  'pkg/dashboard/lessons/lesson-namespace.test.ts',
  'pkg/diagnosis/recorded-cases.test.ts',
  'pkg/embedded/long-names.test.ts',
  'pkg/etcd/recovery/recover-cluster.test.ts',
  'pkg/simulator/course.test.ts',
  'pkg/simulator/simulator.test.ts',
  'pkg/snapshot/node/state-read-back.test.ts',
  'pkg/snapshot/node/state-writer.test.ts',
  'pkg/what-if/what-if.test.ts',
  'test/robustness/simulation/simulation.test.ts',
  'test/upstream/advisories/apiserver.test.ts',
  'test/upstream/differential/replay.test.ts',
  'test/upstream/permissions/permissions.test.ts',
];

/** The integration tests of `make test`. They need no system packages. CI runs them with and without root. */
export const basicIntegrationFiles: readonly string[] = [
  'cmd/coxswain/code-cache.integration.test.ts',
  'cmd/coxswain/run-bundle.integration.test.ts',
  'pkg/cluster/checkpoint/node/volume-copies.integration.test.ts',
  'test/upstream/contract/controllers.test.ts',
  'test/upstream/contract/node.test.ts',
];

/** The tests of TLS, certificates, HTTP and the bundle, which depend most on the version of Node.js. */
export const node24Files: readonly string[] = [
  'cmd/coxswain/',
  'deploy/build/bundle-options',
  'pkg/apiserver/guards.test.ts',
  'pkg/apiserver/outgoing/',
  'pkg/base/(crypto|http|x509)/',
  'pkg/client/http',
  'pkg/builder/engine/',
  'pkg/kubelet/server/',
  'pkg/pki/',
  'pkg/transport/',
  'test/integration/etcd/client-tls',
  'test/upstream/oracles/replay.test.ts',
];

export const slowSample: readonly string[] = [
  'pkg/addons/conflicts.slow.test.ts',
  'pkg/addons/pod-network/idempotence.slow.test.ts',
  'pkg/kubeadm/reset/idempotence.slow.test.ts',
  'pkg/scheduler/refusals.slow.test.ts',
];

/** These share one cluster outside .coxswain. */
export const clusterSample: readonly string[] = [
  'dns',
  'host-path',
  'image-volume',
  'ingress',
  'load-balancer',
  'metrics',
  'reset',
  'schedulers',
  'shared-layers',
].map((name) => `test/e2e/cluster/${name}.test.ts`);

export const e2eRollbackFiles: readonly string[] = ['test/e2e/restart-pods.e2e', 'test/e2e/rollback.e2e'];

export const e2eShopFiles: readonly string[] = ['test/e2e/shop/'];

export const e2eImageFiles: readonly string[] = [
  'test/e2e/builds/',
  'test/e2e/registries/',
  'test/robustness/faults/image-sequences.e2e',
];

/** What a cluster has stored must survive faults and upgrades. */
export const e2eStorageFiles: readonly string[] = [
  'pkg/cluster/saved/released-clusters.e2e',
  'pkg/cluster/upgrade/change-version.e2e',
  'test/e2e/released-files.e2e',
  'test/robustness/faults/faults.e2e',
];
