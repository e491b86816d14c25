import { DockerignoreRules, literalPattern, parseDockerignore } from './dockerignore.ts';

const rulesOf = (text: string): DockerignoreRules => new DockerignoreRules(parseDockerignore(text));

test('a file may have comments, a byte order mark, CRLF, spaces and unclean paths', () => {
  const text = '\uFEFF# comment\r\n\r\n  /build/ \r\n./a//b/../c\r\n! /keep\r\n #name';
  expect(parseDockerignore(text)).toEqual(['build', 'a/c', '!keep', '#name']);
});

test.each([
  ['node_modules', 'node_modules/a/b.js', true],
  ['node_modules', 'web/node_modules', false],
  ['node_modules', 'node_modules2', false],
  ['**/node_modules', 'node_modules', true],
  ['**/node_modules', 'a/b/node_modules/c', true],
  ['**/node_modules', 'my_node_modules', false],
  ['*.md', 'README.md', true],
  ['*.md', 'docs/a.md', false],
  ['*.md', 'amd', false],
  ['**.log', 'a/b.log', true],
  ['a/**', 'a', false],
  ['a/**', 'a/b/c', true],
  ['a/**/z', 'a/z', true],
  ['*/temp?', 'a/temp1/b', true],
  ['*.py[cod]', 'a.pyo', true],
  ['[^a]', 'a', false],
  ['a+(b)', 'a+(b)', true],
  ['a\\*', 'ab', false],
  ['*.md\n!README.md', 'README.md', false],
  ['!README.md\n*.md', 'README.md', true],
  ['*\n!src', 'src/a/b', false],
  ['*\n!src\nsrc/gen', 'src/gen/b', true],
])('%j, for %s: %s', (text, name, isExcluded) => {
  expect(rulesOf(text).excludes(name)).toBe(isExcluded);
});

test.each([
  ['node_modules', false],
  ['node_modules\n!*.md', false],
  ['node_modules\n!src/main.js', false],
  ['!**/*.js\nnode_modules', false],
  ['node_modules\n!node_modules/mine', true],
  ['node_modules\n!*/mine', true],
  ['*\n!**/*.js', true],
])('with %j, node_modules is read: %s', (text, isRead) => {
  expect(rulesOf(text).mayIncludeBelow('node_modules')).toBe(isRead);
});

test.each(['[', 'a[]', '[z-a]', 'a\\', '!'])('%s is invalid', (pattern) => {
  expect(() => rulesOf(pattern)).toThrow(`.dockerignore: "${pattern}" is not a valid pattern`);
});

test('a literal pattern matches only its path', () => {
  const rules = new DockerignoreRules([literalPattern('!a[1]*')]);
  expect(rules.excludes('!a[1]*')).toBe(true);
  expect(rules.excludes('!a1b')).toBe(false);
});
