// copy-build.ts CACHE DIRECTORY   Copies the portable build outputs of a cluster's cache into a directory.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { buildEntries } from '../../pkg/cluster/host/rootfs.ts';

const [cache, directory] = process.argv.slice(2);
if (cache === undefined || directory === undefined) throw new Error('usage: copy-build.ts CACHE DIRECTORY');
void buildEntries(cache, 'portable').then((names) =>
  execFileSync('cp', ['-a', '-t', directory, ...names.map((name) => path.join(cache, name))], { stdio: 'inherit' }),
);
