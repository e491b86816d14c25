// The unit and integration tests, with the switch for mutations.
const { projects, workerIdleMemoryLimit } = require('../../../jest.config.cjs');

module.exports = {
  // One worker that is replaced as it grows runs all files. A single file needs no worker.
  ...(process.env.MUTATION === undefined && { workerIdleMemoryLimit }),
  maxWorkers: 1,
  projects: projects
    .filter(({ displayName }) => ['unit', 'integration'].includes(displayName))
    .map((project) => ({
      ...project,
      testEnvironment: require.resolve('./environment.cjs'),
      setupFilesAfterEnv: [require.resolve('./switch.cjs'), ...project.setupFilesAfterEnv],
    })),
};
