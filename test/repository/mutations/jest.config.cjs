// The unit and integration tests, as one project with the switch for mutations.
const { projects } = require('../../../jest.config.cjs');

module.exports = {
  ...projects.find(({ displayName }) => displayName === 'unit'),
  testPathIgnorePatterns: [],
  testEnvironment: require.resolve('./environment.cjs'),
  testSequencer: require.resolve('./sequencer.cjs'),
};
