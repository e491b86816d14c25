// Runs the test files in the order of the command line.
const path = require('node:path');

const position = (test) => process.argv.indexOf(path.relative('.', test.path));

module.exports = class {
  sort(tests) {
    return tests.toSorted((a, b) => position(a) - position(b));
  }

  cacheResults() {}
};
