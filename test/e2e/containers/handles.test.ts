// The contract of the three handles, from the packed archive. run.sh installs Vitest.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { clustersDirectory } from '../../../pkg/cluster/home-directories.ts';
import { expectContractHolds } from '../../integration/examples/handles/run-contract.ts';
import { repository } from '../../repository/docs/code-blocks.ts';
import { provideBuildKit } from '../../support/buildkit.ts';
import { packedArchive } from '../../support/packed-archive.ts';

jest.setTimeout(900_000);

const project = temporaryDirectory('coxswain-handles-');
const run = (program: string, ...args: string[]): Buffer => execFileSync(program, args, { cwd: project });

beforeAll(async () => {
  // Other stages may run at the same time, and keep their temporary clusters in the same home directory.
  process.env['XDG_STATE_HOME'] = temporaryDirectory('coxswain-state-');
  writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');
  run('npm', 'install', '--offline', '--no-audit', '--no-fund', await packedArchive());
  for (const source of ['node_modules/testcontainers', '.cache/containers/vitest/node_modules/vitest']) {
    symlinkSync(path.join(repository, source), path.join(project, 'node_modules', path.basename(source)));
  }
  await provideBuildKit(path.join(project, 'downloaded'));
  const saveImage = `"$0/deploy/images/docker-archive.sh" "$0/.coxswain/cache/layout" busybox:latest | docker load
    docker tag busybox:latest loaded:test
    docker save --output=loaded.tar loaded:test
    docker rmi loaded:test`;
  run('sh', '-ec', saveImage, repository);
});

describe.each(['jest', 'vitest'] as const)('in %s', (runner) => {
  test('the embedded control plane keeps the contract', () => expectContractHolds(project, runner, 'embedded'));

  test('a temporary cluster keeps the contract, and leaves no files', () => {
    const hadStateDirectory = existsSync(path.join(project, '.coxswain'));
    expectContractHolds(project, runner, 'cluster');
    expect(readdirSync(clustersDirectory(process.env)).filter((name) => name.startsWith('temporary-'))).toEqual([]);
    expect(existsSync(path.join(project, '.coxswain'))).toBe(hadStateDirectory);
  });

  test('a container keeps the contract', () => expectContractHolds(project, runner, 'container'));
});
