const { default: Sequencer } = require('@jest/test-sequencer');

/** Any order works, but this one recreates the cluster least often. LAB_ORDER=reverse checks that. */
module.exports = class ByName extends Sequencer {
  sort(tests) {
    const sorted = [...tests].sort((a, b) => (a.path < b.path ? -1 : 1));
    return process.env.LAB_ORDER === 'reverse' ? sorted.reverse() : sorted;
  }
};
