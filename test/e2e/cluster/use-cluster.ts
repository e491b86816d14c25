import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { invalidWriteMessage } from '../../../pkg/client/invalid-writes.ts';
import { driver, isClusterUp, repository, runCluster, stateDirectory } from './cluster.ts';

/** What a test file needs from the cluster in .coxswain, and how it leaves that cluster. */
export type ClusterUse =
  /** Needs a cluster that no other file has used, and cleans up after itself. */
  | 'new'
  /** Needs a healthy cluster, and cleans up after itself. */
  | 'shared'
  /** Needs a healthy cluster, and may damage it. */
  | 'destructive'
  /** Replaces the cluster with one of its own. */
  | 'custom';

type Condition = 'new' | 'used' | 'damaged';

const conditionFile = path.join(repository, '.cache/cluster-condition');
const isKept = process.env['KEEP_CLUSTER'] === '1';

function recordCondition(condition: Condition): void {
  mkdirSync(path.dirname(conditionFile), { recursive: true });
  writeFileSync(conditionFile, condition);
}

/** Links the commands on a new node's disk as `update-alternatives` would, so that the tests cover both back ends. */
function selectLegacyIptables(node: string): void {
  const sandboxRoot = path.join(stateDirectory, 'sandbox');
  const sbin = path.join(sandboxRoot, 'nodes', node, 'disk/%/upper/usr/sbin');
  mkdirSync(sbin, { recursive: true });
  // The driver recognizes its directory by this file.
  writeFileSync(path.join(sandboxRoot, 'host-port'), String(driver.hostPort));
  for (const family of ['iptables', 'ip6tables'])
    for (const verb of ['', '-save', '-restore']) symlinkSync('xtables-legacy-multi', path.join(sbin, family + verb));
}

/** RUNTIME=docker selects the nodes' container runtime. */
export function recreateCluster(): void {
  const runtime = `--runtime=${process.env['RUNTIME'] ?? 'containerd'}`;
  recordCondition('damaged');
  runCluster('down');
  selectLegacyIptables('w1-k8s');
  runCluster('up', runtime);
  recordCondition('new');
}

/** Returns the lines in which the kubelets and the pods of kube-system have logged an invalid write. */
async function loggedInvalidWrites(): Promise<readonly string[]> {
  const logs = '/var/log/kubelet.log* /var/log/single-node.log* /var/log/pods/kube-system_*/*/*.log';
  const nodes = driver.nodes().filter(({ isUp }) => isUp);
  const results = await Promise.all(
    nodes.map((node) => node.exec(['sh', '-c', `grep -shF "$0" ${logs}`, invalidWriteMessage])),
  );
  return results.flatMap(({ stdout }) => stdout.split('\n')).filter((line) => line !== '');
}

/** Fails each test during which the API server has rejected a write of a component as invalid. */
function failOnInvalidWrites(): void {
  const known = new Set<string>();
  beforeAll(async () => {
    // An earlier file has reported these.
    for (const line of await loggedInvalidWrites()) known.add(line);
  });
  afterEach(async () => {
    const lines = (await loggedInvalidWrites()).filter((line) => !known.has(line));
    for (const line of lines) known.add(line);
    expect(lines).toEqual([]);
  });
}

/**
 * Call this at the top of a test file. It provides the cluster that the file needs, whichever files ran before it. With
 * KEEP_CLUSTER=1, any running cluster is used.
 */
export function useCluster(use: ClusterUse): void {
  const condition = existsSync(conditionFile) ? readFileSync(conditionFile, 'utf8') : 'damaged';
  // A test that failed halfway may have left a node powered off.
  const isHealthy = condition !== 'damaged' && driver.nodes().every(({ isUp }) => isUp);
  const isSuitable = use === 'new' ? condition === 'new' : isHealthy;
  if (use !== 'custom' && !(isClusterUp() && (isSuitable || isKept))) recreateCluster();
  recordCondition(use === 'new' || use === 'shared' ? 'used' : 'damaged');
  failOnInvalidWrites();
}
