// A test's directory chooses its Jest project, and so its stage. The innermost directory counts.

/** Tests outside these directories are in the stage "unit". */
const stageDirectories = {
  structure: 'test/repository/structure',
  slow: 'test/slow',
  integration: 'test/integration',
  clients: 'test/integration/clients',
  dashboard: 'test/integration/dashboard',
  examples: 'test/integration/examples',
  e2e: 'test/e2e',
  cluster: 'test/e2e/cluster',
  containers: 'test/e2e/containers',
  cri: 'test/e2e/cri',
  demo: 'test/e2e/demo',
  'docker-runtime': 'test/e2e/docker-runtime',
  fixtures: 'test/e2e/fixtures',
  readme: 'test/e2e/readme',
  smoke: 'test/e2e/smoke',
  versions: 'test/e2e/versions',
};

/** Returns the stage of a file or directory. The path may be absolute. */
function stageOfPath(file) {
  const enclosing = Object.keys(stageDirectories).filter((name) => `/${file}/`.includes(`/${stageDirectories[name]}/`));
  return enclosing.at(-1) ?? 'unit';
}

module.exports = { stageDirectories, stageOfPath };
