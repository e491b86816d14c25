// Type-checks the given directories and what they import: node test/repository/structure/typecheck-directory.mjs pkg/etcd/raft [pkg/etcd ...]
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const directories = process.argv.slice(2).map((directory) => directory.replace(/\/+$/, ''));
if (directories.length === 0) {
  console.error('usage: npm run check -- DIRECTORY...');
  process.exit(2);
}
const name = directories.join('+').replaceAll('/', '-');
mkdirSync('.cache/tsc', { recursive: true });
const config = path.join('.cache/tsc', `${name}.json`);
writeFileSync(
  config,
  JSON.stringify({
    extends: '../../tsconfig.json',
    compilerOptions: { tsBuildInfoFile: `./${name}.tsbuildinfo` },
    include: directories.map((directory) => path.posix.join('../..', directory)),
  }),
);
const result = spawnSync(
  process.execPath,
  ['node_modules/@typescript/native/bin/tsc', '-p', config, '--pretty', 'false'],
  {
    stdio: 'inherit',
  },
);
process.exit(result.status ?? 1);
