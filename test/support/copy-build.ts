// copy-build.ts portable|all CACHE DIRECTORY   Copies the build outputs of a cluster's cache into a directory.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { buildEntries } from '../../pkg/cluster/host/rootfs.ts';

const [scope, cache, directory] = process.argv.slice(2);
if ((scope !== 'portable' && scope !== 'all') || cache === undefined || directory === undefined)
  throw new Error('usage: copy-build.ts portable|all CACHE DIRECTORY');
void buildEntries(cache, scope).then((names) =>
  execFileSync('cp', ['-a', '-t', directory, ...names.map((name) => path.join(cache, name))], { stdio: 'inherit' }),
);
