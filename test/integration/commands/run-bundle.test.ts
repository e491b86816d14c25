import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

let dist = '';
const at = (name: string): string => path.join(dist, name);
beforeEach(() => {
  dist = temporaryDirectory('run-bundle-');
  mkdirSync(at('coxswain'));
  copyFileSync(path.resolve(__dirname, '../../../dist/coxswain/start.cjs'), at('coxswain/start.cjs'));
  writeFileSync(at('coxswain.cjs'), 'console.log("combined")');
  writeFileSync(at('coxswain/kubectl.cjs'), 'console.log("own"); process.exitCode = 3');
});

function run(command: string, flags: readonly string[] = []): string {
  const args = [...flags, at('coxswain/start.cjs'), command];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  return `${stdout.trim()}${stderr} ${status}`;
}

const caches = (): readonly bigint[] =>
  readdirSync(at('code-cache')).map((name) => statSync(at(`code-cache/${name}`), { bigint: true }).ctimeNs);

test.each([[[]], [['--heap-growing-percent=40']]])('the first run writes a cache that V8 accepts, with %j', (flags) => {
  expect(run('kubectl', flags)).toBe('own 3');
  const written = caches();
  expect(written).toHaveLength(1);
  expect(run('kubectl', flags)).toBe('own 3');
  expect(caches()).toEqual(written);
});

test("a command of the CLI gets its own cache from its first successful run, and uses the bundle's until then", () => {
  const names = (): readonly string[] => readdirSync(at('code-cache')).map((name) => name.replace(/-\w+\.cache$/, ''));
  writeFileSync(at('coxswain/cli.cjs'), 'process.exitCode = process.argv[3] === "delete" ? 1 : 0');
  expect(run('delete')).toBe(' 1');
  expect(names()).toEqual(['cli']);
  run('create');
  expect(names().toSorted()).toEqual(['cli', 'cli-create']);
  const written = caches();
  run('create');
  run('delete');
  expect(caches()).toEqual(written);
});

test('a cache that V8 rejects is replaced', () => {
  run('kubectl');
  const [file = ''] = readdirSync(at('code-cache')).map((name) => at(`code-cache/${name}`));
  writeFileSync(file, 'other');
  expect(run('kubectl')).toBe('own 3');
  expect(statSync(file).size).toBeGreaterThan(100);
});

test('a command runs even if its cache cannot be written', () => {
  writeFileSync(at('code-cache'), '');
  expect(run('kubectl')).toBe('own 3');
});

test('a prepared cache is left alone', () => {
  writeFileSync(at('coxswain/kubectl.cache'), 'other');
  expect(run('kubectl')).toBe('own 3');
  expect(readdirSync(dist).toSorted()).toEqual(['coxswain', 'coxswain.cjs']);
});

test('a run for training writes a cache with the functions that it has called, and keeps the prepared one', () => {
  const source = 'function work() { return "a constant of work"; }\nif (process.argv[3] === "work") work();';
  writeFileSync(at('coxswain/kubectl.cjs'), source);
  writeFileSync(at('coxswain/kubectl.cache'), 'other');
  const train = (argument: string): string => {
    const env = { ...process.env, COXSWAIN_TRAINED_CACHES: at('trained') };
    spawnSync(process.execPath, [at('coxswain/start.cjs'), 'kubectl', argument], { env });
    return readFileSync(at('trained/kubectl.cache'), 'latin1');
  };
  expect(train('rest')).not.toContain('a constant of work');
  expect(train('work')).toContain('a constant of work');
  expect(readFileSync(at('coxswain/kubectl.cache'), 'utf8')).toBe('other');
});

test('the helper scripts are not commands', () => {
  writeFileSync(at('coxswain/compile.cjs'), 'console.log("helper")');
  expect(run('compile')).toBe('combined 0');
});
