import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { checkUpdatable, kubeconfigTargets, updateKubeconfig } from './user-kubeconfig.ts';

let directory = '';
const inside = (...names: readonly string[]): string => path.join(directory, ...names);
const append = (line: string) => (text: string) => `${text}${line}\n`;
beforeEach(() => void (directory = fs.realpathSync(fs.mkdtempSync(path.join(tmpdir(), 'kubeconfig-')))));
afterEach(() => fs.rmSync(directory, { recursive: true }));

test('the target is the first file of KUBECONFIG that exists, or the last one, or ~/.kube/config', () => {
  const KUBECONFIG = ['', inside('a'), inside('b'), inside('c')].join(path.delimiter);
  expect(kubeconfigTargets({ KUBECONFIG })).toEqual([inside('c')]);
  fs.writeFileSync(inside('b'), '');
  expect(kubeconfigTargets({ KUBECONFIG })).toEqual([inside('b')]);
  expect(kubeconfigTargets({ KUBECONFIG: '', HOME: directory })).toEqual([inside('.kube', 'config')]);
});

test('a new file is private, and an existing one keeps its mode', async () => {
  const file = inside('.kube', 'config');
  await updateKubeconfig(file, append('a: 1'), {});
  expect(fs.statSync(file).mode & 0o777).toBe(0o600);
  fs.chmodSync(file, 0o640);
  await updateKubeconfig(file, append('b: 2'), {});
  expect([fs.statSync(file).mode & 0o777, fs.readdirSync(inside('.kube'))]).toEqual([0o640, ['config']]);
});

test('symbolic links are kept, even if their target is missing', async () => {
  fs.symlinkSync('dotfiles/kube', inside('config'));
  await updateKubeconfig(inside('config'), append('a: 1'), {});
  fs.linkSync(inside('dotfiles', 'kube'), inside('hard'));
  await updateKubeconfig(inside('config'), append('b: 2'), {});
  expect(fs.readlinkSync(inside('config'))).toBe('dotfiles/kube');
  expect(fs.readFileSync(inside('hard'), 'utf8')).toBe('a: 1\nb: 2\n');
});

test('concurrent updates through a link and its target all survive', async () => {
  fs.symlinkSync('real', inside('link'));
  const lines = Array.from({ length: 8 }, (_, index) => `key${index}: 1`);
  await Promise.all(lines.map((line, at) => updateKubeconfig(inside(at % 2 ? 'link' : 'real'), append(line), {})));
  expect(fs.readFileSync(inside('real'), 'utf8').trim().split('\n').sort()).toEqual(lines);
});

test("kubectl's lock is respected and never removed", async () => {
  fs.writeFileSync(inside('config.lock'), '');
  await expect(updateKubeconfig(inside('config'), append('a: 1'), {}, 0)).rejects.toMatchObject({
    fix: expect.stringContaining('config.lock') as string,
  });
  expect(fs.readdirSync(directory)).toEqual(['config.lock']);
});

test('a file that cannot be updated is reported beforehand', () => {
  fs.writeFileSync(inside('broken'), 'clusters: [');
  expect(() => checkUpdatable(inside('broken'))).toThrow(/broken: line \d+ is not valid YAML/);
  expect(() => checkUpdatable(directory)).toThrow('not a regular file');
  expect(() => checkUpdatable(inside('new', 'config'))).not.toThrow();
});

test('a lock that a power cut has left is taken over', async () => {
  await updateKubeconfig(
    inside('config'),
    (text) => {
      if (fs.existsSync(inside('config.lock'))) fs.linkSync(inside('config.lock'), inside('left'));
      return `${text}a: 1\n`;
    },
    {},
  );
  fs.renameSync(inside('left'), inside('config.lock'));
  fs.utimesSync(inside('config.lock'), 0, 0);
  await updateKubeconfig(inside('config'), append('b: 2'), {}, 1000);
  expect(fs.readdirSync(directory)).toEqual(['config']);
});
