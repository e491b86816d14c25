import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

/** Runs prepare.mjs between scripts that print their names, and returns what ran. */
function prepare(
  installed: readonly string[],
  environment: (checkout: string) => NodeJS.ProcessEnv,
  builtFiles: Readonly<Record<string, string>> = {},
): string[] {
  const checkout = realpathSync(mkdtempSync(path.join(tmpdir(), 'coxswain-prepare-')));
  const inCheckout = (file: string): string => path.join(checkout, file);
  try {
    for (const directory of [
      'deploy/build',
      'deploy/package',
      'dist/testing',
      ...installed.map((name) => `node_modules/${name}`),
    ])
      mkdirSync(inCheckout(directory), { recursive: true });
    copyFileSync(path.join(__dirname, '../../../deploy/build/prepare.mjs'), inCheckout('deploy/build/prepare.mjs'));
    writeFileSync(inCheckout('npm.cjs'), "console.log('npm', ...process.argv.slice(2, 7))");
    writeFileSync(inCheckout('deploy/build/build.mjs'), "console.log('build', ...process.argv.slice(2))");
    writeFileSync(inCheckout('deploy/build/release.mjs'), "export const release = () => 'current'");
    for (const [name, text] of Object.entries(builtFiles)) writeFileSync(inCheckout(`dist/${name}`), text);
    writeFileSync(
      inCheckout('deploy/build/build-commands.mjs'),
      "export const buildCommands = () => console.log('programs')",
    );
    writeFileSync(inCheckout('deploy/package/pack-programs.mjs'), "console.log('pack')");
    const env = { npm_execpath: inCheckout('npm.cjs'), ...environment(checkout) };
    const args = ['-c', '"$0" deploy/build/prepare.mjs 2>&1', process.execPath];
    return execFileSync('/bin/sh', args, { cwd: checkout, env, encoding: 'utf8' }).trim().split('\n');
  } finally {
    rmSync(checkout, { recursive: true, force: true });
  }
}

const installation = 'npm ci --include=dev --ignore-scripts --no-global --no-dry-run';

test.each([
  ['without packages', []],
  ['with only its runtime dependencies', ['esbuild']],
])('a checkout %s installs its tools locally when npm installs it globally', (_, installed) => {
  expect(prepare(installed, () => ({ INIT_CWD: '/', npm_command: 'install', npm_config_global: 'true' }))).toEqual([
    installation,
    'build',
    'pack',
  ]);
});

test('"npm ci" builds everything, and "npm ci --omit=dev" only the commands', () => {
  const inCheckout = (checkout: string): NodeJS.ProcessEnv => ({ INIT_CWD: checkout, npm_command: 'ci' });
  expect(prepare(['esbuild', '@typescript/native'], inCheckout)).toEqual(['build', 'pack']);
  expect(prepare(['esbuild'], inCheckout)).toEqual(['programs']);
});

test.each(['pack', 'publish'])('"npm %s --dry-run" installs the tools and builds everything', (command) => {
  const dryRun = (checkout: string) => ({ INIT_CWD: checkout, npm_command: command, npm_config_dry_run: 'true' });
  expect(prepare([], dryRun)).toEqual([installation, 'build', 'pack']);
  expect(prepare(['esbuild'], dryRun)).toEqual([installation, 'build', 'pack']);
});

test("another project reuses the checkout's build while it is current", () => {
  const fromProject = (): NodeJS.ProcessEnv => ({ INIT_CWD: '/', npm_command: 'install' });
  const afterDemo = { '.release': 'current' };
  const complete = { ...afterDemo, 'testing/.release': 'current', 'programs.br': '', 'testing/library.br': '' };
  const addition = installation.replace('npm ci', 'npm install');
  expect(prepare(['esbuild'], fromProject, afterDemo)).toEqual([addition, 'build library', 'pack']);
  expect(prepare(['esbuild'], fromProject, complete)).toEqual(['']);
  expect(prepare(['esbuild'], fromProject, { ...complete, '.release': 'old' })).toEqual([
    installation,
    'build',
    'pack',
  ]);
});

// A dry run does not report this.
test('the package is not marked as private', () => {
  expect(JSON.parse(readFileSync(path.join(__dirname, '../../../package.json'), 'utf8'))).not.toHaveProperty('private');
});

test('a global installation from a Git URL names the flag that it needs, and works with it', () => {
  const work = temporaryDirectory('coxswain-git-');
  const scripts = { prepare: 'node deploy/build/prepare.mjs' };
  const files = {
    'package.json': JSON.stringify({ name: 'coxswain', version: '1.0.0', scripts }),
    'package-lock.json': JSON.stringify({ lockfileVersion: 3, packages: {} }),
    'deploy/build/prepare.mjs': readFileSync(path.join(__dirname, '../../../deploy/build/prepare.mjs')),
    'deploy/build/build.mjs': "(await import('node:fs')).writeFileSync('built', 'yes')",
    'deploy/package/pack-programs.mjs': '',
  };
  const env = { PATH: process.env['PATH'], HOME: work, npm_config_allow_git: 'none' };
  const run = (script: string) => spawnSync('/bin/sh', ['-ec', script], { cwd: work, env, encoding: 'utf8' });
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(work, 'source', file)), { recursive: true });
    writeFileSync(path.join(work, 'source', file), content);
  }
  run('cd source; git init; git add .; git -c user.name=test -c user.email=test@example.com commit -m test');
  // The setting above is the default of npm 12.
  const manual = readFileSync(path.join(__dirname, '../../../docs/installation.md'), 'utf8');
  const [documented = ''] = /npm install [^`]* git\+URL/.exec(manual) ?? [];
  const install = documented.replace('git+URL', '--offline --no-audit "git+file://$PWD/source"');
  expect(run(install.replace(' --install-links', ''))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('with --install-links'),
  });
  expect(run(install)).toMatchObject({ status: 0 });
  expect(readFileSync(path.join(work, '.local/lib/node_modules/coxswain/built'), 'utf8')).toBe('yes');
});
