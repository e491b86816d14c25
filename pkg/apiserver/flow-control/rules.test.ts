import { parseRequestInfo } from '../contracts/request-info.ts';
import { flowSchemaOf, schemaMatches } from './rules.ts';

test.each([
  ['/readyz', '/readyz/etcd', true],
  ['/readyz/*', '/readyz/etcd', true],
  ['/readyz/*', '/readyz', false],
  ['/ready', '/readyz', false],
])('the nonResourceURL %s and the path %s match: %s', (url, path, wanted) => {
  const rule = {
    subjects: [{ kind: 'Group', group: { name: '*' } }],
    nonResourceRules: [{ verbs: ['get'], nonResourceURLs: [url] }],
  };
  const schema = flowSchemaOf({ metadata: { name: 'a' }, spec: { rules: [rule] } });
  expect(schemaMatches(schema, { name: 'a', uid: '', groups: ['b'], extra: {} }, parseRequestInfo('GET', path))).toBe(
    wanted,
  );
});
