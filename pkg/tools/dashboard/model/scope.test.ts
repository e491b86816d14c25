import { concerns, scopedName } from './scope.ts';

const ids = ['pods/shop/web', 'pods/other/web', 'namespaces//shop', 'namespaces//other', 'nodes//w1'];

test('a namespace is concerned by its objects, by itself and by nodes, but not by other namespaces', () => {
  expect(ids.filter((id) => concerns(id, 'shop'))).toEqual(['pods/shop/web', 'namespaces//shop', 'nodes//w1']);
  expect(ids.filter((id) => concerns(id, ''))).toEqual(ids);
});

test('a name has its namespace unless that is selected', () => {
  expect(ids.map((id) => scopedName(id, 'shop'))).toEqual(['web', 'other/web', 'shop', 'other', 'w1']);
});
