import { stateOfObjects } from './state-of-objects.ts';

function definition(plural: string, acceptedKind: string) {
  const schema = { openAPIV3Schema: { type: 'object' } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural, kind: 'Thing' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
    status: { acceptedNames: { plural, kind: acceptedKind } },
  };
}

const [accepted, conflicting] = [definition('things', 'Thing'), definition('others', '')];

test.each([
  [accepted, conflicting],
  [conflicting, accepted],
  [definition('things', ''), conflicting],
])('custom resources belong to the CRD whose kind was accepted (%#)', (...definitions) => {
  const thing = { apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 'a' } };
  const { snapshot, leftOut } = stateOfObjects([...definitions, thing], 0);
  const names = [...snapshot.values()].map(({ resource }) => resource.name);
  expect(names.filter((name) => name.endsWith('.example.com'))).toEqual(['things.example.com']);
  expect(leftOut).toEqual([]);
});
