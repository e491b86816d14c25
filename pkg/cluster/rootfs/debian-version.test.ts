import { compareVersions } from './debian-version.ts';

test('orders versions as "dpkg --compare-versions" does', () => {
  const ascending = `1.0~~ 1.0~rc1-1 1.0 1.0-1~deb13u1 1.0-1 1.0-1+b4 1.0-1+deb13u2 1.0-1+deb13u10 1.0-2 1.0a-1
    1.0+ds1-1 1.0-beta-1 1.0.1-1 1.7.24~ds1-6 1.10-1 2.1.9+ds1-5`.split(/\s+/);
  for (const [i, a] of ascending.entries())
    for (const [j, b] of ascending.entries())
      expect([a, b, Math.sign(compareVersions(a, b))]).toEqual([a, b, Math.sign(i - j)]);
});
