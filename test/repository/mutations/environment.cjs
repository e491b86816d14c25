// Ends the run of a mutation at its first failed test.
const Environment = require('../../support/runner/environment.cjs');

module.exports = class extends Environment {
  handleTestEvent(event, state) {
    if (event.name === 'test_fn_failure' && process.env.MUTATION !== undefined) process.exit(1);
    return super.handleTestEvent?.(event, state);
  }
};
