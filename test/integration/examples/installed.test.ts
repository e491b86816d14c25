import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { blockOf } from '../../docs/page-blocks.ts';

const examples = path.join(__dirname, 'project');
const testTimeoutMs = 120_000;
const folder = mkdtempSync(path.join(tmpdir(), 'coxswain-projects-'));
/** What README tells people to install: with the newest packages, and with the last ones for the oldest Node.js that is supported. */
const projects = {
  'the newest packages, with Node 24': [
    'node@24',
    'jest',
    'vitest',
    '@kubernetes/client-node',
    'typescript',
    '@types/node',
  ],
  'packages for Node 20': ['jest@30', 'vitest@3', '@kubernetes/client-node@1'],
};

async function run(cwd: string, program: string, ...words: readonly string[]): Promise<string> {
  const env = { ...process.env, NODE_OPTIONS: '--experimental-vm-modules', NO_COLOR: '1', FORCE_COLOR: undefined };
  const ran = promisify(execFile)(program, words, { cwd, env, maxBuffer: 2 ** 26 });
  const { stdout, stderr } = await ran.catch((err: unknown) => {
    const { stdout: out, stderr: rest } = err as { readonly stdout: string; readonly stderr: string };
    throw new Error(`${program} ${words.join(' ')} failed:\n${out}${rest}`);
  });
  return `${stdout}${stderr}`;
}

const limit = `--testTimeout=${testTimeoutMs}`;
const inJest = (project: string, file: string): Promise<string> =>
  run(project, 'npx', 'jest', limit, '--runInBand', file);
const inVitest = (project: string, file: string): Promise<string> =>
  run(project, 'npx', 'vitest', 'run', '--globals', limit, `--hookTimeout=${testTimeoutMs}`, file);

let archive = '';
beforeAll(async () => {
  archive = (await run('.', process.execPath, 'deploy/package/pack-archive.mjs', folder)).trim().split('\n')[0] ?? '';
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const hasPython = existsSync('/usr/lib/python3/dist-packages/kubernetes/__init__.py');
const files = ['readme', 'controller', ...(hasPython ? ['python'] : [])];

describe.each(Object.entries(projects))('%s', (name, packages) => {
  const project = path.join(folder, name.replaceAll(/\W+/g, '-'));

  beforeAll(async () => {
    mkdirSync(project);
    writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');
    const install = ['install', '--no-audit', '--no-fund', '--loglevel=error'];
    const [node] = packages;
    // npm takes the newest packages that the Node.js under it can run, so that one comes first.
    if (node?.startsWith('node@') === true) await run(project, 'npm', ...install, node);
    await run(project, 'npx', 'npm', ...install, archive, ...packages);
    writeFileSync(path.join(project, 'readme.test.mjs'), blockOf('README.md', "from 'coxswain/testing'"));
    for (const file of readdirSync(examples)) copyFileSync(path.join(examples, file), path.join(project, file));
  });

  test.each(files)('%s.test.mjs passes in Jest and in Vitest', async (file) => {
    expect(await inJest(project, `${file}.test.mjs`)).toMatch(/^Tests: +[12] passed, [12] total$/m);
    expect(await inVitest(project, `${file}.test.mjs`)).toMatch(/ [12] passed \([12]\)/);
  });

  test("the program of pkg/embedded's page ends by itself", async () => {
    writeFileSync(path.join(project, 'embedded.mjs'), blockOf('pkg/embedded/README.md', 'startControlPlane'));
    await run(project, 'npx', 'node', 'embedded.mjs');
  });

  test('a test that fails says how to see what the cluster did', async () => {
    const failing = blockOf('pkg/embedded/README.md', 'recordOnFailure');
    const around = `import { startControlPlane } from 'coxswain/testing';
      let controlPlane;
      beforeAll(async () => (controlPlane = await startControlPlane({ nodes: 1 })), 60_000);
      afterAll(() => controlPlane.stop());
      const countPods = async () => 1;`;
    writeFileSync(path.join(project, 'failing.test.mjs'), `${failing}${around}`);
    const recording = path.join(project, 'recordings', 'two-pods-run.json.gz');
    for (const test of [inJest, inVitest]) {
      await expect(test(project, 'failing.test.mjs')).rejects.toThrow(
        "npx coxswain dashboard 'recordings/two-pods-run.json.gz'",
      );
      expect(existsSync(recording)).toBe(true);
      rmSync(recording);
    }
  });

  if (packages.includes('typescript')) {
    test("README's commands install and run it", async () => {
      const commands = blockOf('README.md', '--install-links').replace('../coxswain', process.cwd());
      const own = path.join(folder, 'beside');
      mkdirSync(own);
      copyFileSync(path.join(project, 'readme.test.mjs'), path.join(own, 'pod.test.mjs'));
      const withNode24 = `export PATH=${path.join(project, 'node_modules/node/bin')}:$PATH`;
      expect(await run(own, 'bash', '-ec', `${withNode24}\n${commands}`)).toMatch(/^Tests: +1 passed, 1 total$/m);
    });

    test('the types are whole for a strict compiler that reads the declarations, too', async () => {
      const imports = ['coxswain', 'coxswain/testing'].map((from, index) => `import * as part${index} from '${from}';`);
      writeFileSync(path.join(project, 'types.mts'), `${imports.join('\n')}\nexport const parts = [part0, part1];\n`);
      await run(project, 'npx', 'tsc', '--strict', '--noEmit', '--module', 'nodenext', '--types', 'node', 'types.mts');
    });
  }
});

if (!hasPython) test.skip('python.test.mjs: this machine has no python3-kubernetes', () => undefined);
