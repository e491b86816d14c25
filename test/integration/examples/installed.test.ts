import { execFile } from 'node:child_process';
import { copyFileSync, cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { listFiles } from '../../repository/structure/source-tree.ts';
import { packedArchive } from '../../support/packed-archive.ts';

const examples = path.join(__dirname, 'project');
const testTimeoutMs = 120_000;
const directory = temporaryDirectory('coxswain-projects-');
/** The packages that the manual recommends. */
const packages = ['jest', 'vitest', '@kubernetes/client-node', 'typescript', '@types/node'];

async function run(cwd: string, program: string, ...args: readonly string[]): Promise<string> {
  const env = {
    ...process.env,
    NODE_OPTIONS: '--experimental-vm-modules',
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
  };
  const ran = promisify(execFile)(program, args, { cwd, env, maxBuffer: 2 ** 26 });
  const { stdout, stderr } = await ran.catch((err: unknown) => {
    const { stdout: out, stderr: rest } = err as { readonly stdout: string; readonly stderr: string };
    throw new Error(`${program} ${args.join(' ')} failed:\n${out}${rest}`);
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
  archive = await packedArchive();
});

const hasPython = existsSync('/usr/lib/python3/dist-packages/kubernetes/__init__.py');
const files = ['pod', 'controller', ...(hasPython ? ['python'] : [])];

describe('a project with the latest packages', () => {
  const project = path.join(directory, 'project');

  beforeAll(async () => {
    mkdirSync(project);
    writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');
    const install = ['install', '--no-audit', '--no-fund', '--loglevel=error'];
    await run(project, 'npm', ...install, archive, ...packages);
    for (const file of readdirSync(examples)) copyFileSync(path.join(examples, file), path.join(project, file));
  });

  test.each(files)('%s.test.mjs passes in Jest and in Vitest', async (file) => {
    expect(await inJest(project, `${file}.test.mjs`)).toMatch(/^Tests: +[12] passed, [12] total$/m);
    expect(await inVitest(project, `${file}.test.mjs`)).toMatch(/ [12] passed \([12]\)/);
  });

  test('the documented startControlPlane example exits by itself', async () => {
    writeFileSync(path.join(project, 'embedded.mjs'), blockOf('docs/control-plane.md', 'controlPlane.reset()'));
    await run(project, 'node', 'embedded.mjs');
  });

  test('a failed test prints the command that opens its recording', async () => {
    const failing = blockOf('docs/testing.md', 'recordOnFailure');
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

  test("the README's commands install and run the example", async () => {
    // The commands rebuild dist, which the tests of other stages are using, so they get a copy of the sources.
    for (const file of listFiles(/./)) cpSync(file, path.join(directory, 'coxswain', file), { verbatimSymlinks: true });
    const commands = blockOf('README.md', '--install-links');
    const own = path.join(directory, 'beside');
    mkdirSync(own);
    writeFileSync(path.join(own, 'web.test.cjs'), blockOf('README.md', 'startCluster'));
    expect(await run(own, 'bash', '-ec', commands)).toMatch(/^Tests: +2 passed, 2 total$/m);
  }, 1_200_000);

  test('the type declarations pass a strict compiler', async () => {
    const imports = ['coxswain', 'coxswain/testing'].map((from, index) => `import * as part${index} from '${from}';`);
    writeFileSync(path.join(project, 'types.mts'), `${imports.join('\n')}\nexport const parts = [part0, part1];\n`);
    await run(project, 'npx', 'tsc', '--strict', '--noEmit', '--module', 'nodenext', '--types', 'node', 'types.mts');
  });
});

if (!hasPython) test.skip('python.test.mjs: python3-kubernetes is not installed', () => undefined);
