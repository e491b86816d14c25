const { readFileSync } = require('node:fs');
const { default: Sequencer } = require('@jest/test-sequencer');

const uses = ['new', 'shared', 'destructive', 'custom', undefined];
const rank = ({ path }) => uses.indexOf(/^useCluster\('(\w+)'\)/m.exec(readFileSync(path, 'utf8'))?.[1]);

/** Any order works, but this one recreates the cluster least often. CLUSTER_TEST_ORDER=reverse checks that. */
module.exports = class ByClusterUse extends Sequencer {
  sort(tests) {
    const sorted = [...tests].sort((a, b) => rank(a) - rank(b) || (a.path < b.path ? -1 : 1));
    return process.env['CLUSTER_TEST_ORDER'] === 'reverse' ? sorted.reverse() : sorted;
  }
};
