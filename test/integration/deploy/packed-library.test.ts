// Installs the packed archive and uses it with this checkout's Jest, client and compiler, so nothing is downloaded.
// installed.test.ts does the same with the registry's newest packages.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { repository } from '../../repository/docs/code-blocks.ts';
import { packedArchive } from '../../support/packed-archive.ts';
import { expectContractHolds } from '../examples/handles/run-contract.ts';

/** This only ends a program that hangs. Packing takes minutes on a busy host. */
const timeoutMs = 600_000;
const project = temporaryDirectory('coxswain-packed-');
const inProject = (file: string): string => path.join(project, file);
const tool = (file: string): string => path.join(repository, 'node_modules', file);
let installed: readonly string[] = [];

function run(program: string, ...args: readonly string[]): string {
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined };
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd: project,
    env,
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  if (status !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${status}:\n${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}
const node = (...args: readonly string[]): string => run(process.execPath, ...args);

beforeAll(async () => {
  writeFileSync(inProject('package.json'), '{ "type": "module" }');
  run('npm', 'install', '--offline', '--no-audit', '--no-fund', await packedArchive());
  installed = readdirSync(inProject('node_modules')).filter((name) => !name.startsWith('.'));
  for (const name of ['@kubernetes/client-node', '@types/node', 'testcontainers']) {
    mkdirSync(path.dirname(inProject(`node_modules/${name}`)), { recursive: true });
    symlinkSync(tool(name), inProject(`node_modules/${name}`));
  }
}, timeoutMs);

test('the archive installs no other packages, and includes the notices of bundled ones', () => {
  expect(installed).toEqual(['coxswain']);
  expect(readFileSync(inProject('node_modules/coxswain/dist/THIRD-PARTY-NOTICES.txt'), 'utf8')).toMatch(/^yaml \d/m);
});

test('the links and pictures of the packed manual lead to files of the package', () => {
  const root = inProject('node_modules/coxswain');
  const documents = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'));
  const targets = documents.flatMap((document) => {
    const links = readFileSync(path.join(root, document), 'utf8').matchAll(/\]\((?!https?:)([^)#\s]+)/g);
    return [...links].map(([, target = '']) => path.join(path.dirname(document), target));
  });
  expect(targets).toContain('docs/screenshots/workloads.png');
  expect(targets.filter((target) => !existsSync(path.join(root, target)))).toEqual([]);
});

test("the manual's test with fake nodes passes", () => {
  copyFileSync(path.join(__dirname, '../examples/project/pod.test.mjs'), inProject('pod.test.mjs'));
  const jest = ['--experimental-vm-modules', tool('jest/bin/jest.js'), '--runInBand', '--testTimeout=120000'];
  expect(node(...jest, 'pod.test.mjs')).toMatch(/^Tests: +1 passed, 1 total$/m);
});

test('the command unpacks itself and runs', () => {
  expect(run(inProject('node_modules/.bin/coxswain'), 'kubectl', '--help')).toContain('apply');
});

// test/e2e/containers/handles.test.ts has the other handles, and Vitest.
test('the embedded control plane keeps the contract of the handles', () => {
  expectContractHolds(project, 'jest', 'embedded');
});

test('coxswain diagnose and the diagnosis functions of each library are included', () => {
  expect(run(inProject('node_modules/.bin/coxswain'), 'diagnose', '--help')).toContain('--all-namespaces');
  const script = `for (const name of ['coxswain', 'coxswain/testing', 'coxswain/testcontainers']) {
      const library = await import(name);
      console.log(typeof library.diagnose, typeof library.diagnoseOnFailure, typeof library.formatDiagnosis);
    }`;
  expect(node('--input-type=module', '-e', script)).toBe('function function function\n'.repeat(3));
});

test('with --enable-source-maps, stack traces of the library name source files', () => {
  const script = `const { VirtualClock } = require('coxswain/testing');
    const clock = new VirtualClock();
    clock.after(1, () => console.log(new Error().stack));
    clock.advance(1);`;
  expect(node('--enable-source-maps', '--input-type=commonjs', '-e', script)).toMatch(/pkg\/base\/clock\.ts:\d+/);
});

test.each(['mts', 'cts'])('a strict compiler accepts the types and rejects misuse in a .%s file', (extension) => {
  writeFileSync(
    inProject(`consumer.${extension}`),
    `import { startCluster } from 'coxswain';
    import { startControlPlane } from 'coxswain/testing';
    export async function use(): Promise<string> {
      // @ts-expect-error
      await startCluster({ workers: 'two' });
      // @ts-expect-error
      await startControlPlane({ nodez: 1 });
      // @ts-expect-error
      (await startControlPlane()).missing();
      return (await startCluster()).kubeconfigFile;
    }`,
  );
  const strict = ['--strict', '--exactOptionalPropertyTypes', '--skipLibCheck', 'false', '--noEmit', '--types', 'node'];
  expect(node(tool('@typescript/native/bin/tsc'), ...strict, '--module', 'nodenext', `consumer.${extension}`)).toBe('');
});

test('TypeScript finds the entry points with the resolution of "module": "commonjs", which ignores exports', () => {
  const script = `const ts = require(${JSON.stringify(tool('typescript'))});
    for (const name of ['coxswain', 'coxswain/testing', 'coxswain/testcontainers']) {
      const options = { moduleResolution: ts.ModuleResolutionKind.Node10 };
      const { resolvedModule } = ts.resolveModuleName(name, process.cwd() + '/consumer.ts', options, ts.sys);
      console.log(resolvedModule?.resolvedFileName.split('dist/types/')[1]);
    }`;
  expect(node('--input-type=commonjs', '-e', script).trim().split('\n')).toEqual([
    'pkg/libraries/start-cluster/library.d.ts',
    'pkg/libraries/embedded/library.d.ts',
    'pkg/libraries/testcontainers/library.d.ts',
  ]);
});

test('the declarations import only modules that users have', () => {
  const types = inProject('node_modules/coxswain/dist/types');
  const imported = readdirSync(types, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.d.ts'))
    .flatMap((file) => [
      ...readFileSync(path.join(types, file), 'utf8').matchAll(
        /(?:^(?:import|export) .* from |import\()["']([^"']+)/gm,
      ),
    ])
    .map(([, name = '']) => name)
    .filter((name) => !name.startsWith('.') && !name.startsWith('node:'));
  expect([...new Set(imported)]).toEqual(['testcontainers']);
});
