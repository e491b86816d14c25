import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gitProject, untrackedFiles } from '../../base/testing/git-project.ts';
import { describeWith, installed } from '../../base/testing/host-features.ts';
import { ignoreStateInGit, stopIgnoringStateInGit } from './git-ignore.ts';

const clusterFiles = [
  'kubeconfig',
  '.kubeconfig.12-0-3.tmp',
  'coxswain-connection.yaml',
  'docker-forward.kubeconfig',
  'sandbox/dashboard.json',
  'cache/layout/index.json',
];

let project: string;
let state: string;

function write(name: string, text = ''): void {
  mkdirSync(path.dirname(path.join(state, name)), { recursive: true });
  writeFileSync(path.join(state, name), text);
}

const rules = (): string => readFileSync(path.join(state, '.gitignore'), 'utf8');

describeWith(installed('git'))('a state directory in a project', () => {
  beforeEach(() => {
    project = gitProject();
    state = path.join(project, 'cluster');
    mkdirSync(state);
  });

  test("Git ignores the cluster's files, and still sees the user's earlier and later ones", () => {
    write('bin/deploy.sh');
    ignoreStateInGit(state);
    for (const name of [...clusterFiles, 'coxswain-config.yaml', 'examples/kubeconfig']) write(name);
    expect(untrackedFiles(project)).toEqual([
      'cluster/bin/deploy.sh',
      'cluster/coxswain-config.yaml',
      'cluster/examples/kubeconfig',
    ]);
  });

  test("the user's rules stay, and a removal leaves only them", () => {
    write('.gitignore', '/kubeconfig\n*.bak');
    ignoreStateInGit(state);
    const firstRules = rules();
    ignoreStateInGit(state);
    expect(rules()).toBe(firstRules);
    for (const name of [...clusterFiles, 'notes.bak']) write(name);
    expect(untrackedFiles(project)).toEqual(['cluster/.gitignore']);

    write('.gitignore', `${rules()}later\n`);
    stopIgnoringStateInGit(state);
    expect(rules()).toBe('/kubeconfig\n*.bak\nlater\n');
  });

  test('a file that already ignores everything is not changed', () => {
    write('.gitignore', '*\n!.gitignore\n');
    ignoreStateInGit(state);
    stopIgnoringStateInGit(state);
    expect(rules()).toBe('*\n!.gitignore\n');
  });

  test('nothing is written through a symbolic link', () => {
    write('shared', 'mine\n');
    symlinkSync('shared', path.join(state, '.gitignore'));
    ignoreStateInGit(state);
    expect(rules()).toBe('mine\n');
  });

  test.each([
    ['this release', () => ignoreStateInGit(state)],
    [
      '3.0.0',
      () => write('.gitignore', '# Coxswain created this directory. It has private keys and large images.\n*\n'),
    ],
  ])('a removal leaves no file of %s', (_, ignore) => {
    ignore();
    stopIgnoringStateInGit(state);
    expect(readdirSync(state)).toEqual([]);
  });
});
