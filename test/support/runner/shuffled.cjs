const { createHash } = require('node:crypto');
const { relative } = require('node:path');
const { default: Sequencer } = require('@jest/test-sequencer');

/** Runs test files in an order that the number in SHUFFLE selects, to find those that depend on earlier ones. */
module.exports = class Shuffled extends Sequencer {
  sort(tests) {
    const rank = ({ path, context }) =>
      createHash('sha256')
        .update(`${process.env.SHUFFLE} ${relative(context.config.rootDir, path)}`)
        .digest('hex');
    return tests
      .map((test) => ({ test, rank: rank(test) }))
      .sort((a, b) => a.rank.localeCompare(b.rank))
      .map(({ test }) => test);
  }
};
