import { readYaml } from '../../api/yaml/read-yaml.ts';
import { entriesOf, entryNames, parseEditable, withContext, withoutContext } from './kubeconfig-text.ts';

const server = 'https://127.0.0.1:7443';
const names = entryNames('dev');
const entries = { names, cluster: { server }, user: { token: 'secret' } };

const handWritten = `# Work clusters
apiVersion: v1
kind: Config
x-team: {owner: platform, id: 12345678901234567890}
clusters:
- name: prod # careful
  cluster:
    server: https://prod.example.com
    extensions:
    - name: vendor
      extension: {enabled: "yes"}
contexts:
# the usual one
- name: prod
  context: &shared
    cluster: prod
    user: me
current-context: prod
users:
- name: me
  user:
    exec:
      args: ['--region', "eu"]
`;

test.each([
  ['as kubectl indents it', handWritten],
  ['with CRLF', handWritten.replaceAll('\n', '\r\n')],
  ['with indented lists', 'clusters:\n  - name: a\n    cluster: {}\ncontexts:\n  - name: a\nusers:\n  - name: a\n'],
  [
    'in JSON',
    `${JSON.stringify({ clusters: [], contexts: [], users: [{ name: 'a', user: { n: 1 } }] }, undefined, 2)}\n`,
  ],
])('adding and removing a context leaves a file %s as it was', (_, text) => {
  const added = withContext(text, entries, false);
  expect(readYaml(added)).toMatchObject({
    contexts: expect.arrayContaining([
      { name: 'coxswain-dev', context: { cluster: names.cluster, user: 'coxswain-dev' } },
    ]) as unknown,
  });
  expect(withoutContext(added, names, (found) => found === server)).toBe(text);
});

test.each(['', '# nothing yet\n', '---\n', 'clusters: null\nusers: []\ncontexts:\ncurrent-context: ""\n'])(
  'a context can be added to %j',
  (text) => {
    const added = withContext(text, entries, true);
    expect(entriesOf(added, entries.names)).toEqual(entries);
    expect(added).toContain('current-context: coxswain-dev\n');
    expect(added.includes('# nothing yet')).toBe(text.includes('# nothing yet'));
  },
);

test("an update replaces the server and keeps the user's namespace", () => {
  const edited = withContext('', entries, true).replace('    user: coxswain-dev\n', '$&    namespace: shop\n');
  const updated = withContext(edited, { ...entries, cluster: { server: 'https://127.0.0.1:8443' } }, false);
  expect(updated).toBe(edited.replace('7443', '8443'));
  expect(updated).toContain('namespace: shop');
});

test('removing the current context selects no other one', () => {
  const removed = withoutContext(withContext(handWritten, entries, true), names, (found) => found === server);
  expect(readYaml(removed)).toEqual({ ...(readYaml(handWritten) as object), 'current-context': '' });
});

test('a comment above a removed entry stays', () => {
  const text = withContext(handWritten, entries, false).replace('- name: coxswain-dev\n', '# local clusters\n$&');
  expect(withoutContext(text, names, (found) => found === server)).toContain('# local clusters');
});

test('the context of another cluster with the same name stays', () => {
  const text = withContext('', entries, true);
  expect(withoutContext(text, names, () => false)).toBe(text);
});

test('the cluster entry has a prefix that Tilt accepts as local', () => {
  expect(names).toEqual({ context: 'coxswain-dev', cluster: 'k3d-coxswain-dev', user: 'coxswain-dev' });
});

test.each([
  ['users: [token: secret', 'is not valid YAML'],
  ['a: 1\n---\nb: 2\n', 'is not valid YAML'],
  ['- secret', 'not a YAML mapping'],
  ['kind: Pod', 'its kind is not Config'],
  ['clusters: secret', '"clusters" is not a list'],
])('%j is rejected without being quoted', (text, message) => {
  expect(() => parseEditable(text)).toThrow(message);
  expect(() => parseEditable(text)).not.toThrow('secret');
});
