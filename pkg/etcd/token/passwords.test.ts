import { hashPassword, passwordMatches } from './passwords.ts';

// Test vectors from other implementations.
test.each([
  ['U*U', '$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW'],
  ['U*U*', '$2a$05$CCCCCCCCCCCCCCCCCCCCC.VGOzA784oUp/Z0DY336zx7pLYAy0lwK'],
  ['', '$2a$05$CCCCCCCCCCCCCCCCCCCCC.7uG0VCzI2bS7j6ymqJi9CdcdxiRTWNy'],
])('the hash of %j', async (password, hash) => {
  for (const version of ['2a', '2b', '2y'])
    expect(await passwordMatches(password, hash.replace('2a', version))).toBe(true);
  expect(await passwordMatches(`${password}x`, hash)).toBe(false);
});

test.each(['', '$1$abc', `$2a$03$${'C'.repeat(53)}`, `$2a$99$${'C'.repeat(53)}`])('%j is not a hash', async (hash) => {
  expect(await passwordMatches('', hash)).toBe(false);
});

test('concurrent requests each get the hash of their own password', async () => {
  const passwords = ['a', 'pässwörd', 'x'.repeat(72)];
  const hashes = await Promise.all(passwords.map((password) => hashPassword(password, 5)));
  for (const hash of hashes) expect(hash).toMatch(/^\$2a\$05\$/);
  const matches = hashes.map((hash) => Promise.all(passwords.map((password) => passwordMatches(password, hash))));
  expect(await Promise.all(matches)).toEqual([
    [true, false, false],
    [false, true, false],
    [false, false, true],
  ]);
});
