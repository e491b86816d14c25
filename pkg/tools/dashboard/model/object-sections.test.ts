import type { ApiObject } from '../../../client/resource.ts';
import { scalarsOf, sectionsOf } from './object-sections.ts';

const object = (rest: object): ApiObject => ({ apiVersion: 'example.com/v1', kind: 'Thing', metadata: {}, ...rest });
const conditions = [{ type: 'Ready', status: 'False' }];

test('the status comes first, without its conditions, and does not hide a field of the spec', () => {
  const status = { replicas: 1, conditions, members: [{ name: 'a', conditions }], backup: { conditions } };
  expect(sectionsOf(object({ spec: { replicas: 3, selector: {} }, status }))).toEqual([
    { name: 'status', yaml: 'members:\n- name: a\nreplicas: 1', omitted: 0 },
    { name: 'spec', yaml: 'replicas: 3\nselector: {}', omitted: 0 },
  ]);
  expect(sectionsOf(object({ status: { conditions } }))).toEqual([]);
});

test('conditions of an unknown shape stay in the status', () => {
  expect(sectionsOf(object({ status: { conditions: ['ready'] } }))).toMatchObject([{ yaml: 'conditions:\n- ready' }]);
});

test('shows the fields of a kind without a spec, but no data', () => {
  const secret = object({ type: 'Opaque', rules: [{ verbs: ['get'] }], data: { a: 'b' }, stringData: { a: 'b' } });
  expect(sectionsOf(secret).map(({ name }) => name)).toEqual(['rules']);
  expect(scalarsOf(secret)).toEqual([['type', 'Opaque']]);
});

test('says how many lines of a large field are left out', () => {
  expect(sectionsOf(object({ spec: Array.from({ length: 100 }, () => 1) }))).toMatchObject([{ omitted: 60 }]);
});
