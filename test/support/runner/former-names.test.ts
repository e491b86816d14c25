import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import vm from 'node:vm';
import { formerStages, variable } from './former-names.cjs';
import { selectStages } from './select-stages.ts';

/** Returns the names of the projects that the Jest configuration has for these arguments. */
function projectsFor(...args: readonly string[]): readonly string[] {
  const file = path.resolve(__dirname, '../../../jest.config.cjs');
  const module = { exports: { projects: [] as { readonly displayName: string }[] } };
  const scope = { module, require: createRequire(file), __dirname, process: { env: {}, argv: ['', '', ...args] } };
  vm.runInNewContext(readFileSync(file, 'utf8'), scope);
  return module.exports.projects.map(({ displayName }) => displayName);
}

test.each([...formerStages])('the stage name %s selects %s', (former, current) => {
  expect(selectStages([former]).at(-1)?.name).toBe(current);
});

test.each(['lab', 'cluster', 'page', 'dashboard', 'tidy', 'structure'])('Jest can select the project %s', (name) => {
  expect(projectsFor('--selectProjects', name)).toContain(name);
  expect(projectsFor(`--selectProjects=${name}`)).toContain(name);
});

test('the name of a package, as a path pattern, does not start a cluster or a browser', () => {
  expect(projectsFor('cluster', 'dashboard')).toEqual(projectsFor());
});

test.each([
  ['CLUSTER_TEST_ORDER', 'LAB_ORDER'],
  ['TEST_CLUSTER_DIR', 'LAB_STATE_DIR'],
  ['TEST_CLUSTER_PORT', 'LAB_PORT'],
  ['REPLAY_DIRS', 'ORACLE_DIRS'],
])('%s falls back to %s', (current, former) => {
  expect(variable(current, { [current]: '', [former]: 'old' })).toBe('old');
  expect(variable(current, { [current]: 'new', [former]: 'old' })).toBe('new');
  expect(variable(current, {})).toBeUndefined();
});
