import { jsonText } from '../../../../pkg/base/json-text.ts';
import type { Random } from '../../../../pkg/base/random.ts';
import { chance, pick } from './grammar.ts';

const configMap = (name: string, rest = 'data: {a: b}', metadata = ''): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}${metadata}}\n${rest}\n`;
const configMapJson = (name: string): string =>
  jsonText({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { a: 'json' } });
const deployment = (name: string, containers: string, more = ''): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, labels: {app: web}}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [${containers}]}}
${more}`;
const widget = (name: string): string => `apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: ${name}}\n`;
const service =
  'apiVersion: v1\nkind: Service\nmetadata: {name: fresh}\nspec: {clusterIP: None, ports: [{port: 80}]}\n';
const rbac = 'apiVersion: rbac.authorization.k8s.io/v1';

/** The files in the working directory of every command. */
export const fixedFiles: Readonly<Record<string, string | Uint8Array>> = {
  'live.yaml': configMap('cfg', 'data: {a: b, old: x}', ', labels: {app: web}'),
  'changed.yaml': [
    configMap('cfg', 'data: {a: c, new: z}'),
    deployment('web', '{name: c, image: "nginx:3", env: [{name: M, value: m}]}', '  strategy: {type: Recreate}\n'),
  ].join('---\n'),
  'app.yaml': `${deployment('fresh', '{name: c, image: nginx, resources: {limits: {cpu: 0.5}}}')}---\n${service}`,
  'widget.yaml': `${widget('w1')}spec: {big: 9007199254740997, ratio: null, list: [1]}\n`,
  'cfg.json': configMapJson('cfg'),
  'stream.json': `${configMapJson('cfg')}${configMapJson('s2')}\n${configMapJson('s3')}`,
  'list.yaml': 'apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: cfg}\n- metadata: {name: l2}\n',
  'dir/a.yaml': configMap('cfg'),
  'dir/b.yml': configMap('d2'),
  'dir/notes.txt': 'text\n',
  'dir/sub/c.json': configMapJson('big'),
  'mixed/a.yaml': configMap('cfg'),
  'mixed/b.yaml': 'replicas: 3\n',
  'mixed/c.yaml': `${configMap('big')}---\na: b: c\n`,
  'broken.yaml': 'a: 1\n b: 2\n',
  'empty.yaml': '# nothing\n',
  'nokind.yaml': 'apiVersion: v1\nmetadata: {name: a}\n',
  'noname.yaml': 'apiVersion: v1\nkind: ConfigMap\n',
  'unknown.yaml': `apiVersion: a/v1\nkind: Nope\nmetadata: {name: a}\n---\n${configMap('cfg')}`,
  'typo.yaml': configMap('cfg', 'dta: {a: b}'),
  'invalid.yaml': `${deployment('web', '{name: C_}')}---\n${configMap('Bad_')}`,
  'foreign.yaml': configMap('cfg', 'data: {}', ', namespace: other'),
  'nons.yaml': configMap('cfg', 'data: {}', ', namespace: nope'),
  'rbac.yaml': `${rbac}\nkind: Role\nmetadata: {name: reader, namespace: default}\nrules: [{apiGroups: [""], resources: [pods], verbs: [watch]}]
---\n${rbac}\nkind: RoleBinding\nmetadata: {name: readers, namespace: default}\nroleRef: {kind: Role, name: reader, apiGroup: rbac.authorization.k8s.io}
subjects: [{kind: Group, name: g, apiGroup: rbac.authorization.k8s.io}]\n`,
  'kustom/kustomization.yaml':
    'namePrefix: k-\nresources: [a.yaml]\nconfigMapGenerator: [{name: g, literals: [a=b]}]\n',
  'kustom/a.yaml': service,
  'patch.yaml': Buffer.from('metadata:\r\n  annotations: {p: "yes"}\r\n'),
  'columns.txt': 'NAME  KIND\n.metadata.name  .kind\n',
  'template.txt': '{{.kind}}\n',
  'binary.der': Uint8Array.of(0x30, 0x82, 0xff, 0x00, 0x0a),
  'a.env': '# comment\nA=1\n  B="x y"\nLANG\nUNSET\n',
  'crlf.env': '\ufeffA=1\r\nb.c=é\r\n',
  'kube/ca.crt': 'authority\n',
  'kube/config': `apiVersion: v1
kind: Config
current-context: prod
preferences: {colors: true}
extensions: [{name: tool, extension: {a: 1}}]
clusters:
- {name: prod, cluster: {server: "https://prod.invalid", certificate-authority-data: aGk=}}
- {name: dev, cluster: {server: "https://dev.invalid", certificate-authority: ca.crt, tls-server-name: dev}}
users:
- {name: prod, user: {username: admin, password: secret}}
- {name: dev, user: {token: dev-token}}
contexts:
- {name: prod, context: {cluster: prod, user: prod}}
- {name: dev, context: {cluster: dev, user: dev, namespace: team}}
`,
};

const scalars = [
  ...'yes No on OFF y ~ null 0 -0 007 0440 089 0o17 0x1F -0x10 0b11 1_000 +5 1e3 1.0 .5 5. 1e-7 1.5e300 12:30'.split(
    ' ',
  ),
  ...'9007199254740993 -9223372036854775808 18446744073709551615 2024-01-02 1.2.3 a:b a#b -a = é😀 <a&b>'.split(' '),
  ...['"yes"', "'it''s'", '"\\u00e9\\x41\\t\\\'"', '!!str 5', '!!binary aGk=', '!!float 1', 'a # b', '[]', '{}', ''],
  ...['[a, 1,]', '{a: 1, b}', '[\n1,\n2]', '"a\nb"', '{on: 1, 2: 3}', '*x', '{<<: *x, b: 2}', 'a\n      b'],
  ...['|\n      a\n       b\n', '>-\n      a\n      b\n\n      c', '|+\n      a\n', '\n    - a\n    - b: c'],
];
const mistakes = ['a: b', '[a', '"a', '*nope', '.inf', '@a', '\n\ta: b', '- a', '"\\q"', 'a\n  b', '{a: 1', '"a" b'];

/** Returns a manifest with unusual YAML, saved in one of the ways that editors save files. */
export function generatedManifest(random: Random): Uint8Array {
  const values = Array.from({ length: 6 }, () => pick(random, chance(random, 2) ? mistakes : scalars));
  const spec = values.map((value, index) => `  k${String(index)}: ${value}\n`).join('');
  const [before, after] = [pick(random, ['', '---\n', '# é\n---\n']), pick(random, ['', '---\n', '...\n', '\n\n'])];
  const text = `${before}${widget(pick(random, ['w1', 'w2']))}spec:\n  x: &x {a: 1}\n${spec}${after}`;
  const saved = chance(random, 25) ? text.replaceAll('\n', '\r\n') : text;
  const encoding = pick(random, ['utf8', 'utf8', 'utf8 with a mark', 'utf16le', 'utf16be']);
  if (encoding.startsWith('utf8')) return Buffer.from(encoding === 'utf8' ? saved : `\ufeff${saved}`);
  const bytes = Buffer.from(`\ufeff${saved}`, 'utf16le');
  return encoding === 'utf16le' ? bytes : bytes.swap16();
}
