import { newestKubernetesVersion } from './kubernetes-version.ts';
import { requireKubernetesVersion } from './parse-kubernetes-version.ts';

test.each([1.35, '1.35', 'v1.35', '1.35.0', 'v1.35.99', '1.35.x', 'v1.35.*', 'v1.35.0-rc.1', 'v1.35.1+k3s1'])(
  '%j selects 1.35',
  (text) => {
    expect(requireKubernetesVersion(text)).toBe('1.35');
  },
);

test('"latest" selects the newest version', () => {
  expect(requireKubernetesVersion('latest')).toBe(newestKubernetesVersion);
});

test.each([
  ['1.4', '1.34'],
  ['v1.28.0', '1.34'],
  ['1.33.x', '1.34'],
  ['1.99', newestKubernetesVersion],
  ['2.0', newestKubernetesVersion],
])('the error for %s names %s', (text, nearest) => {
  expect(() => requireKubernetesVersion(text)).toThrow(`version "${text}"; use ${nearest}, the nearest`);
});

test.each(['', '1', '135', '1.35.', '1.35.y', '1.35.0.1', 'newest'])('%j is not a version', (text) => {
  expect(() => requireKubernetesVersion(text)).toThrow('use a version from 1.34 to');
});
