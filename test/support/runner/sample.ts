/** The files of the slower tiers from which each commit selects a few for `make test`. */
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';

export interface Pool {
  /** They need only what `make test` installs, and none of their tests takes minutes. */
  readonly files: readonly string[];
  readonly filesPerRun: number;
  /** A file starts no further test after this time. */
  readonly secondsPerFile: number;
}

function slowFilesIn(directory: string): readonly string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith('.slow.test.ts')).map((name) => `${directory}/${name}`);
}

const slowFiles = [
  ...['addons', 'controller', 'etcd', 'kubeadm', 'kubelet', 'scheduler'].flatMap((name) => slowFilesIn(`pkg/${name}`)),
  ...['etcdctl-compare', 'etcdctl-newer', 'permissions', 'restore-again'].map(
    (name) => `test/integration/etcd/${name}.slow.test.ts`,
  ),
];

/** These also run on a cluster outside .coxswain. */
const clusterFiles = [
  'dns',
  'host-path',
  'image-volume',
  'ingress',
  'load-balancer',
  'metrics',
  'reset',
  'schedulers',
  'shared-layers',
].map((name) => `test/e2e/cluster/${name}.test.ts`);

export const pools: Readonly<Record<string, Pool>> = {
  slow: { files: slowFiles, filesPerRun: 3, secondsPerFile: 40 },
  cluster: { files: clusterFiles, filesPerRun: 1, secondsPerFile: 60 },
};

/** Returns `count` files. The same seed selects the same ones, and every file is equally likely. */
export function selectSample(files: readonly string[], seed: string, count: number): readonly string[] {
  const rank = (file: string): string => createHash('sha256').update(`${seed} ${file}`).digest('hex');
  return files.toSorted((a, b) => rank(a).localeCompare(rank(b))).slice(0, count);
}
