// The action's main step.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { addLoadBalancer, addRegistry } from './add-ons.mjs';
import { restoreDirectory, saveDirectory } from './cache.mjs';
import { installCommands, installKubectl, sourceHash } from './install.mjs';
import { createCommand } from './kind-arguments.mjs';
import { prepareHost } from './prepare-host.mjs';
import {
  exportVariable,
  input,
  optionally,
  run,
  runnerVariable,
  runStep,
  saveState,
  setOutput,
  switchInput,
} from './runner.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const name = input('cluster_name', 'chart-testing');

/**
 * Restores the nodes' root filesystem and images, or has the post step cache them.
 * @type {(key: string) => Promise<void>}
 */
async function restoreNodes(key) {
  const defaultCache = process.getuid?.() === 0 ? '/var/cache' : path.join(homedir(), '.cache');
  const directory = path.join(process.env['XDG_CACHE_HOME'] || defaultCache, 'coxswain/images');
  if (existsSync(directory) || (await restoreDirectory(key, directory))) return;
  saveState('nodesKey', key);
  saveState('nodesDirectory', directory);
}

function hasCluster() {
  const names = run(['kind', 'get', 'clusters', '--quiet'], { stdio: ['ignore', 'pipe', 'inherit'] });
  return names.split('\n').includes(name);
}

/** @type {(flags?: readonly string[]) => true} */
function createCluster(flags = []) {
  run([...createCommand(name), ...flags]);
  return true;
}

function clusterEnvironment() {
  return { ...process.env, ...(input('kubeconfig') && { KUBECONFIG: path.resolve(input('kubeconfig')) }) };
}

/**
 * Returns the JSON output of a command.
 * @type {(args: readonly string[]) => any}
 */
function askCoxswain(args) {
  return JSON.parse(run(['coxswain', ...args, '--output=json'], { env: clusterEnvironment(), stdio: 'pipe' }));
}

/**
 * A prepared cluster also depends on the inputs that made it.
 * @type {(source: string) => string}
 */
function clusterKey(source) {
  const config = input('config') && readFileSync(input('config'), 'utf8');
  const inputs = ['cache_key', 'prepare', 'node_image', 'cloud_provider'].map((each) => input(each));
  const fastTimers = process.env['COXSWAIN_FAST_TIMERS'];
  const hash = createHash('sha256').update(JSON.stringify([source, name, config, fastTimers, ...inputs]));
  return `coxswain-cluster-${hash.digest('hex').slice(0, 32)}`;
}

await runStep(async () => {
  if (process.platform !== 'linux') throw new Error('this action needs a Linux runner');
  const installsOnly = switchInput('install_only');
  const hasRegistry = switchInput('registry');
  const hasLoadBalancer = switchInput('cloud_provider');
  const withDocker = switchInput('docker_command', true);
  const kubectlVersion = input('kubectl_version');
  if (!/^(v\d[\w.+-]*)?$/.test(kubectlVersion)) throw new Error('kubectl_version must be a version such as v1.35.0');
  if (input('cache_key') && !input('prepare')) throw new Error('cache_key needs the commands of "prepare"');
  if (installsOnly && input('prepare')) throw new Error('"prepare" needs a cluster, so omit install_only');

  if (switchInput('fast_timers')) exportVariable('COXSWAIN_FAST_TIMERS', '1');
  const source = sourceHash(root);
  await prepareHost(path.join(root, 'deploy'));
  const bin = await installCommands(root, { buildKey: `coxswain-build-${source}`, withDocker });
  saveState('bin', bin);
  await restoreNodes(`coxswain-nodes-${source}`);
  // The post step must not delete a cluster that a self-hosted runner already has.
  if (!hasCluster()) saveState('cluster', name);
  if (installsOnly) return installKubectl(bin, kubectlVersion || askCoxswain(['version']).kubernetes);

  const key = input('cache_key') && clusterKey(source);
  const saved = path.join(runnerVariable('RUNNER_TEMP'), `coxswain-saved-${name}`);
  const snapshot = path.join(saved, 'cluster.tar');
  const isCached = key !== '' && (await restoreDirectory(key, saved));
  const isRestored =
    isCached && (await optionally('use the cached cluster', () => createCluster([`--from=${snapshot}`])));
  if (!isRestored) createCluster();
  setOutput('cache_hit', String(isRestored === true));
  await installKubectl(bin, kubectlVersion || askCoxswain(['kubectl', 'version']).serverVersion.gitVersion);
  const hasTunnel = (await optionally('route the node network', () => run(['coxswain', 'tunnel', name]))) !== undefined;
  if (hasRegistry) addRegistry(name, withDocker);
  if (hasLoadBalancer) addLoadBalancer(name, hasTunnel);
  if (!isRestored && input('prepare'))
    run(['bash', '-eo', 'pipefail', '-c', input('prepare')], { env: clusterEnvironment() });
  if (key !== '' && !isCached) {
    mkdirSync(saved, { recursive: true, mode: 0o700 });
    await saveDirectory(key, saved, { fill: () => run(['coxswain', 'save', name, snapshot]) });
  }
  rmSync(saved, { recursive: true, force: true });
});
