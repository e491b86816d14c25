import type { ApiObject } from '../../../client/resource.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { resourceName } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import { objectCommand, shellCommand } from './object-commands.ts';
import { sortRows } from './object-table.ts';
import { lastAppliedAnnotation, objectDiff, objectYaml } from './object-yaml.ts';
import { overviewColumns, overviewRows, podsPerCellMax } from './overview-grid.ts';
import { parseQuery } from './search-query.ts';

test.each([
  ['WEB shop', true],
  ['web tier=front', true],
  ['tier=front,app!=db', true],
  ['web tier=back', false],
  ['web db', false],
  ['tier==(', false],
])('the query %j matches: %s', (query, expected) => {
  expect(parseQuery(query)('Deployment shop web', { tier: 'front' })).toBe(expected);
});

test('commands always name the namespace, and refuse names that a shell would interpret', () => {
  expect(objectCommand('delete', 'deployments.apps/default/web')).toBe(
    'kubectl delete deployments.apps/web -n default',
  );
  expect(objectCommand('edit', 'nodes//w1')).toBe('kubectl edit nodes/w1');
  expect(shellCommand('pods/shop/web', 'app')).toBe('kubectl exec -it pods/web -n shop -c app -- sh');
  for (const name of ['a b', 'a;b', '$(a)', '--all', "a'"])
    expect(objectCommand('delete', `roles/x/${name}`)).toBeUndefined();
  for (const resource of watchedResources) expect(objectCommand('edit', `${resourceName(resource)}/a/b`)).toBeDefined();
});

const secret = (password: string): ApiObject & { data: object } => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 's', resourceVersion: password, annotations: { [lastAppliedAnnotation]: password } },
  data: { password, user: 'cm9vdA==' },
});

test('Secret values are hidden in YAML unless revealed, and always in diffs', () => {
  const hidden = objectYaml({ ...secret('b2xk'), metadata: { ...secret('b2xk').metadata, resourceVersion: '1' } });
  expect(hidden).not.toMatch(/b2xk|cm9vdA/);
  expect(objectYaml(secret('b2xk'), true)).toContain('password: b2xk');
  const diff = objectDiff(secret('b2xk'), secret('bmV3'));
  expect(diff.filter((line) => /^[+-]/.test(line))).toEqual(["-  password: '***'", "+  password: '*** (new)'"]);
  expect(objectDiff(undefined, secret('bmV3')).join()).not.toContain('bmV3');
});

describe('a diff', () => {
  const deployment = (image: string, generation: number, team = 'a'): ApiObject & { spec: object; status: object } => ({
    ...{ apiVersion: 'apps/v1', kind: 'Deployment' },
    metadata: {
      generation,
      labels: { team },
      annotations: { [lastAppliedAnnotation]: image, 'kopf.zalando.org/last-handled-configuration': image },
    },
    spec: { template: { spec: { containers: [{ image, name: 'web' }] } } },
    status: { image },
  });
  const changed = (lines: readonly string[]): readonly string[] => lines.filter((line) => !line.startsWith(' '));

  test('starts with the spec, names the changed field, and has no bookkeeping', () => {
    expect(changed(objectDiff(deployment('old', 1), deployment('new', 2, 'b')))).toEqual([
      ...['@@ spec.template.spec.containers', '-      - image: old', '+      - image: new'],
      ...['@@ metadata.labels', '-    team: a', '+    team: b'],
      ...['@@ status', '-  image: old', '+  image: new'],
    ]);
    expect(objectDiff(undefined, deployment('new', 1)).join()).not.toMatch(/last-|generation/);
  });

  test('shows bookkeeping if nothing else changed', () => {
    expect(objectDiff(deployment('old', 1), deployment('old', 2))).toContain('+  generation: 2');
  });
});

test('durations sort by length, and other cells in natural order', () => {
  const cells = [
    ['a10', '1h'],
    ['a9', '2m30s'],
    ['b', '100s'],
  ];
  const rows = cells.map((row) => ({ id: row[0] ?? '', metadata: {}, cells: () => row }));
  const sorted = (column: string): readonly string[] =>
    sortRows({ columns: [{ name: 'Name' }, { name: 'Age' }], rows }, { column, isDescending: false }, 0).map(
      ({ id }) => id,
    );
  expect([sorted('Name'), sorted('Age')]).toEqual([
    ['a9', 'a10', 'b'],
    ['b', 'a9', 'a10'],
  ]);
});

describe('the overview', () => {
  const pod = (namespace: string, name: string, nodeName: string, phase = 'Running') => {
    const metadata = { namespace, name, labels: { app: name } };
    const object = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName, containers: [] }, status: { phase } };
    return [`pods/${namespace}/${name}`, object] as const;
  };
  const model = modelOf(
    new ClusterState([
      ['nodes//w1', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w1' } }],
      pod('kube-system', 'dns', 'w1'),
      pod('shop', 'cart', 'deleted', 'Failed'),
      pod('default', 'web', '', 'Succeeded'),
    ]),
  );
  const names = (filter: string, problemsOnly: boolean): readonly string[] =>
    overviewRows(model.workloads, [], { filter, problemsOnly }).map(({ workload }) => workload.name);

  test('has a column for every pod, even if its node is gone', () => {
    expect(overviewColumns(model, []).map(({ key }) => key)).toEqual(['w1', 'deleted', '']);
  });

  test('counts the pods of the fullest cell', () => {
    const pods = ['w1', 'w1', ''].map((nodeName) => ({ nodeName }));
    const workloads = model.workloads.map((one) => ({ ...one, pods }) as unknown as typeof one);
    expect(podsPerCellMax(workloads, overviewColumns(model, []))).toBe(2);
  });

  test('orders rows by namespace and filters them', () => {
    expect([names('', false), names('', true), names('app=dns', false)]).toEqual([
      ['web', 'cart', 'dns'],
      ['cart'],
      ['dns'],
    ]);
  });
});
