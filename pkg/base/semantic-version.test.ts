import { compareSemanticVersions, parseSemanticVersion, type SemanticVersion } from './semantic-version.ts';

test('versions in ascending order', () => {
  const texts = [
    '0.9.10',
    '1.0.0-1',
    '1.0.0-2',
    '1.0.0-10',
    '1.0.0-alpha',
    '1.0.0-alpha.1',
    '1.0.0-beta',
    '1.0.0',
    '1.0.1',
    '1.10.0',
    '2.0.0',
  ];
  const versions = texts.map(parseSemanticVersion) as readonly SemanticVersion[];
  const orders = versions.flatMap((left, a) =>
    versions.map((right, b) => [texts[a], texts[b], Math.sign(compareSemanticVersions(left, right))]),
  );
  expect(orders).toEqual(texts.flatMap((left, a) => texts.map((right, b) => [left, right, Math.sign(a - b)])));
});

test('invalid versions, and ignored parts', () => {
  expect(['', '1', '1.2', 'v1.2.3', '01.2.3', '1.2.3-', '1.2.3-01', '1.2.3+'].map(parseSemanticVersion)).toEqual(
    Array.from({ length: 8 }, () => undefined),
  );
  expect(parseSemanticVersion('1.2.3+build')).toEqual(parseSemanticVersion('1.2.3+other'));
});
