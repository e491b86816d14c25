// Isolates this process and its children from the user's clusters and from the network.
const { mkdtempSync, rmSync } = require('node:fs');
const { homedir, tmpdir } = require('node:os');
const path = require('node:path');

const userSettings = [
  'KUBECONFIG',
  'DOCKER_CONFIG',
  'XDG_CACHE_HOME',
  'XDG_CONFIG_HOME',
  'XDG_DATA_HOME',
  'XDG_STATE_HOME',
];

/** Sets COXSWAIN_OFFLINE and replaces HOME with a temporary directory, which is removed when the process exits. */
function isolate() {
  const { env } = process;
  env.COXSWAIN_OFFLINE = '1';
  if (env.COXSWAIN_TEST_HOME !== undefined && env.COXSWAIN_TEST_HOME === env.HOME) return;
  // Tests that install packages still need the user's registry settings.
  env.npm_config_userconfig ??= path.join(homedir(), '.npmrc');
  env.npm_config_cache ??= path.join(homedir(), '.npm');
  // Otherwise npm asks the registry for its own newest version, and prints a notice on some days.
  env.npm_config_update_notifier = 'false';
  // Otherwise Go would download and compile Kubernetes' libraries again in each run.
  env.GOPATH ??= path.join(homedir(), 'go');
  env.GOCACHE ??= path.join(env.XDG_CACHE_HOME ?? path.join(homedir(), '.cache'), 'go-build');
  env.GOENV ??= path.join(env.XDG_CONFIG_HOME ?? path.join(homedir(), '.config'), 'go', 'env');
  for (const name of userSettings) delete env[name];
  const home = mkdtempSync(path.join(tmpdir(), 'coxswain-test-home-'));
  env.HOME = env.USERPROFILE = env.COXSWAIN_TEST_HOME = home;
  process.on('exit', () => rmSync(home, { recursive: true, force: true }));
}

module.exports = { isolate };
