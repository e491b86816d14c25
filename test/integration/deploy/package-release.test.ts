/** Runs the release scripts in a small repository, with stand-ins for the steps that build. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const files = {
  'package.json': JSON.stringify({
    name: 'coxswain',
    version: '2.2.0',
    repository: { url: 'git+https://github.com/Example/coxswain.git' },
  }),
  '.gitignore': 'dist\n',
  // As in this repository. Otherwise npm asks the registry for its newest version, and may print a notice.
  '.npmrc': 'update-notifier=false\n',
  'docs/CHANGELOG.md': '## 2.2.0 (2026-12-30)\n',
  Makefile: 'package:\n\t@test -z "$$FAILS" && mkdir -p dist/package && touch dist/package/archive.tgz\n',
  'dist/coxswain/start.cjs': 'console.log(process.env.OUTPUT ?? "Warning: a lesser BusyBox")',
  'deploy/build/train-code-cache.sh': '#!/bin/sh\nexit "${TRAINING:-0}"\n',
  'deploy/fetch-clients.sh': '#!/bin/sh\necho no kubectl; exit 1\n',
  'deploy/package/build-package.sh': '#!/bin/sh\necho building; exit 3\n',
};

let repository: string;

function run(script: string): SpawnSyncReturns<string> {
  const env = { PATH: process.env['PATH'], HOME: temporaryDirectory('home-') };
  return spawnSync('sh', ['-ec', script], { cwd: repository, env, encoding: 'utf8' });
}

beforeEach(() => {
  repository = temporaryDirectory('release-');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(repository, name)), { recursive: true });
    writeFileSync(path.join(repository, name), text, { mode: 0o755 });
  }
  for (const name of ['release.sh', 'build-all.sh', 'check-tag.sh'])
    cpSync(path.join(__dirname, '../../../deploy/package', name), path.join(repository, 'deploy/package', name));
  run('git init; git config user.name test; git config user.email test@example.com; git add .; git commit -m test');
});

test('the version that package.json already has can be released, but only once', () => {
  expect(run('deploy/package/release.sh 2.2.0 true')).toMatchObject({ status: 0, stderr: '' });
  expect(run('git describe --exact-match').stdout).toBe('v2.2.0\n');
  expect(run('deploy/package/release.sh 2.2.0 true').stderr).toContain('the tag v2.2.0 exists');
});

test('a release whose build has failed has no tag, and can be repeated', () => {
  expect(run('FAILS=1 deploy/package/release.sh 2.3.0 true').status).not.toBe(0);
  expect(run('git tag').stdout).toBe('');
  expect(run('deploy/package/release.sh 2.3.0 true').status).toBe(0);
  expect(run('git show v2.3.0:package.json').stdout).toContain('2.3.0');
});

test('a source file that is not committed stops a release', () => {
  expect(run('touch deploy/new.sh; deploy/package/release.sh 2.2.0 true').stderr).toContain('lacks: deploy/new.sh');
});

test("a warning of the nodes' build stops a release, but no other build", () => {
  const release = run('deploy/package/build-all.sh --release');
  expect(release.status).toBe(1);
  expect(release.stdout).toBe('Warning: a lesser BusyBox\n');
  expect(run('deploy/package/build-all.sh').stdout).toBe('Warning: a lesser BusyBox\nbuilding\n');
});

test('a failure to train the code cache stops a release, but no other build', () => {
  expect(run('OUTPUT=ok TRAINING=1 deploy/package/build-all.sh --release')).toMatchObject({ status: 1, stdout: '' });
  expect(run('OUTPUT=ok TRAINING=1 deploy/package/build-all.sh').stdout).toBe('ok\nbuilding\n');
});

test('a release stops if it cannot download kubectl for the Debian package', () => {
  expect(run('OUTPUT=ok deploy/package/build-all.sh --release').stdout).toBe('ok\nno kubectl\n');
});

test.each([
  { standalone: 0, flags: '--release', status: 0 },
  { standalone: 77, flags: '', status: 0 },
  { standalone: 77, flags: '--release', status: 77 },
  { standalone: 2, flags: '', status: 2 },
])('only an ordinary build may leave out the standalone archive: %j', ({ standalone, flags, status }) => {
  const standIns = {
    'deploy/fetch-clients.sh': 'true',
    'deploy/package/build-package.sh': 'true',
    'deploy/package/build-node-image.sh': 'true',
    'deploy/package/build-standalone.sh': `exit ${standalone}`,
  };
  for (const program of ['pack-archive.mjs', 'build-node-package.ts', 'publish-npm.ts']) {
    writeFileSync(path.join(repository, 'deploy/package', program), '');
  }
  for (const [name, command] of Object.entries(standIns)) {
    writeFileSync(path.join(repository, name), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
  }
  expect(run(`OUTPUT=ok deploy/package/build-all.sh ${flags}`).status).toBe(status);
});

test('the workflow accepts only the tag and the repository of package.json', () => {
  expect(run('deploy/package/check-tag.sh v2.2.0 example/coxswain').status).toBe(0);
  expect(run('deploy/package/check-tag.sh v2.3.0 example/coxswain').stderr).toContain('has version 2.2.0');
  expect(run('deploy/package/check-tag.sh v2.2.0 other/coxswain').stderr).toContain('does not name other/coxswain');
});
