// The names that releases up to 2.2.0 gave to test stages and variables. They keep working.

/** Maps the former name of a stage or Jest project to the current one. */
const formerStages = new Map([
  ['judge', 'decisions'],
  ['lab', 'cluster'],
  ['oracle', 'replay'],
  ['page', 'dashboard'],
  ['parity', 'decisions'],
  ['tidy', 'structure'],
]);

/** Maps the current name of a variable to the former one. */
const formerVariables = new Map([
  ['CLUSTER_TEST_ORDER', 'LAB_ORDER'],
  ['TEST_CLUSTER_DIR', 'LAB_STATE_DIR'],
  ['TEST_CLUSTER_PORT', 'LAB_PORT'],
]);

/** Reads a variable by its current or former name. An empty value counts as unset. */
function variable(name, env = process.env) {
  return env[name] || env[formerVariables.get(name) ?? name.replace(/^REPLAY_/, 'ORACLE_')] || undefined;
}

module.exports = { formerStages, variable };
