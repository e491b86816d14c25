/** The files that a stage borrows from the directory of another one. Each entry is a pattern for paths. */

/** The integration tests of `make test`. They need no system packages. CI runs them with and without root. */
export const basicIntegrationFiles: readonly string[] = [
  'test/integration/commands/code-cache.test.ts',
  'test/integration/commands/run-bundle.test.ts',
  'test/integration/cluster-manager/volume-copies.test.ts',
  'test/integration/contract/controllers.test.ts',
  'test/integration/contract/node.test.ts',
];

/** These share one cluster outside .coxswain. */
export const clusterSample: readonly string[] = [
  'dns',
  'host-path',
  'image-volume',
  'ingress',
  'interrupted-delete',
  'load-balancer',
  'metrics',
  'reset',
  'schedulers',
  'shared-layers',
  'time-zones',
].map((name) => `test/e2e/cluster/${name}.test.ts`);
