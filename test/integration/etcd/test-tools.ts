import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

/** For tests: upstream's binaries, the reference for comparisons. */
export interface RealTools {
  /** '3.4' from the installed Debian packages, '3.5' from Debian's newer release. */
  readonly release: '3.4' | '3.5';
  readonly etcd: string;
  readonly etcdctl: string;
  readonly etcdutl: string | undefined;
  readonly present: boolean;
}

const root = path.resolve(import.meta.dirname, '../../..');
const fetched = path.join(root, '.cache', 'etcd-tools', 'usr', 'bin');
const fetchMaxMs = 60_000;

export const tools34: RealTools = {
  release: '3.4',
  etcd: 'etcd',
  etcdctl: 'etcdctl',
  etcdutl: undefined,
  present:
    spawnSync('etcd', ['--version']).status === 0 &&
    spawnSync('etcdctl', ['version'], { env: { ...process.env, ETCDCTL_API: '3' } }).status === 0,
};
if (!tools34.present)
  process.stderr.write(
    'etcd-server and etcd-client are not installed (apt install etcd-server etcd-client): the comparison with 3.4 is skipped\n',
  );

/** Fetched into the cache when missing; nothing is installed. */
export const tools35: RealTools = {
  release: '3.5',
  etcd: path.join(fetched, 'etcd'),
  etcdctl: path.join(fetched, 'etcdctl'),
  etcdutl: path.join(fetched, 'etcdutl'),
  present: fetchTools(),
};

function fetchTools(): boolean {
  if (existsSync(path.join(fetched, 'etcd'))) return true;
  const { status, stderr, error } = spawnSync(process.execPath, ['test/support/fetch-etcd.ts'], {
    cwd: root,
    encoding: 'utf8',
    timeout: fetchMaxMs,
  });
  if (status === 0) return true;
  process.stderr.write(
    `the comparison with etcd 3.5 is skipped: ${stderr.trim() === '' ? (error?.message ?? 'it could not be fetched') : stderr.trim()}\n`,
  );
  return false;
}
