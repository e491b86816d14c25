import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../base/clock.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { buildKustomization } from './build.ts';

/** Returns a terminal with an in-memory file system. */
function terminalWith(files: Readonly<Record<string, string>>, errors: string[] = []): ExtendedTerminal {
  const missing = (): never => {
    throw Object.assign(new Error('ENOENT'), { code: 'ENOENT' });
  };
  return {
    transport: { send: missing, close: () => undefined },
    clock: new VirtualClock(),
    namespace: 'default',
    directory: '/w',
    readFile: async (path) => files[path.replace(/^\/w\//, '')] ?? missing(),
    listDirectory: async (path) => {
      const below = path === '/w' ? '' : `${path.replace(/^\/w\//, '')}/`;
      const names = Object.keys(files).flatMap((file) =>
        file.startsWith(below) ? [file.slice(below.length).split('/')[0] ?? ''] : [],
      );
      return names.length === 0 ? undefined : [...new Set(names)];
    },
    out: () => undefined,
    err: (text) => void errors.push(text),
  };
}

const configMap = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: kz, labels: {app: demo}}\ndata: {k: v}\n';
const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: a, image: "reg:5000/nginx:1", envFrom: [{configMapRef: {name: gen}}]}
      - {name: b, image: redis}
`;

// The expected output, including the hash, was recorded from upstream's kubectl.
test('applies a patch to a base', async () => {
  const files = {
    'base/kustomization.yaml':
      'resources: [cm.yaml]\nnamePrefix: pre-\nlabels: [{pairs: {k: z}}]\nconfigMapGenerator: [{name: gen, literals: [a=b]}]\n',
    'base/cm.yaml': configMap,
    'over/kustomization.yaml':
      'resources: [../base]\npatches:\n- target: {kind: ConfigMap, name: pre-kz}\n  patch: |-\n    - op: replace\n      path: /data/k\n      value: patched\n',
  };
  expect(await buildKustomization('over', terminalWith(files))).toBe(`apiVersion: v1
data:
  a: b
kind: ConfigMap
metadata:
  labels:
    k: z
  name: pre-gen-4h2mbtbbt6
---
apiVersion: v1
data:
  k: patched
kind: ConfigMap
metadata:
  labels:
    app: demo
    k: z
  name: pre-kz
`);
});

test('changes to names, namespaces, labels, images and replicas update all references', async () => {
  const patch = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{name: b, args: [x]}, {name: new, image: busybox}]}}}
`;
  const files = {
    'kustomization.yaml': `resources: [web.yaml]
namespace: prod
nameSuffix: -x
commonLabels: {team: t}
images: [{name: "reg:5000/nginx", newTag: "2"}, {name: redis, newName: valkey, digest: "sha256:0a"}]
replicas: [{name: web, count: 3}]
configMapGenerator: [{name: gen, files: [f.txt], options: {disableNameSuffixHash: true}}]
patches: [{path: patch.yaml}]
`,
    'web.yaml': deployment,
    'f.txt': 'text\n',
    'patch.yaml': patch,
  };
  const errors: string[] = [];
  const text = await buildKustomization('.', terminalWith(files, errors));
  expect(errors.join('')).toBe(
    "# Warning: 'commonLabels' is deprecated. Please use 'labels' instead. Run 'kustomize edit fix' to update your Kustomization automatically.\n",
  );
  expect(text).toBe(`apiVersion: v1
data:
  f.txt: |
    text
kind: ConfigMap
metadata:
  labels:
    team: t
  name: gen-x
  namespace: prod
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    team: t
  name: web-x
  namespace: prod
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
      team: t
  template:
    metadata:
      labels:
        app: web
        team: t
    spec:
      containers:
      - args:
        - x
        image: valkey@sha256:0a
        name: b
      - image: busybox
        name: new
      - envFrom:
        - configMapRef:
            name: gen-x
        image: reg:5000/nginx:2
        name: a
`);
});

test("a component transforms its parent's resources, and a generator merges", async () => {
  const files = {
    'kustomization.yaml':
      'resources: [base]\ncomponents: [part]\nconfigMapGenerator: [{name: gen, behavior: merge, literals: [b=2]}]\n',
    'base/kustomization.yaml':
      'configMapGenerator: [{name: gen, literals: [a=1, b=1]}]\ngeneratorOptions: {disableNameSuffixHash: true}\n',
    'part/kustomization.yaml':
      'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\ncommonAnnotations: {by: part}\n',
  };
  const text = await buildKustomization('.', terminalWith(files));
  expect(text).toContain('data:\n  a: "1"\n  b: "2"\n');
  expect(text).toContain('  annotations:\n    by: part\n');
});

test.each([
  [
    { 'kustomization.yaml': 'resources: [absent.yaml]' },
    "accumulating resources: accumulation err='accumulating resources from 'absent.yaml': evalsymlink failure on '/w/absent.yaml' : lstat /w/absent.yaml: no such file or directory': must build at directory: not a valid directory: evalsymlink failure on '/w/absent.yaml' : lstat /w/absent.yaml: no such file or directory",
  ],
  [{ x: '' }, "unable to find one of 'kustomization.yaml', 'kustomization.yml' or 'Kustomization' in directory '/w'"],
  [{ 'kustomization.yaml': 'nope: 1' }, 'invalid Kustomization: json: unknown field "nope"'],
  [
    { 'kustomization.yaml': 'replacements: []' },
    'this kubectl does not support "replacements" in a kustomization: pass the output of "kustomize build" with -f',
  ],
  [
    {
      'kustomization.yaml':
        'resources: [a.yaml]\npatches: [{patch: "{kind: ConfigMap, apiVersion: v1, metadata: {name: z}}"}]',
      'a.yaml': configMap,
    },
    'no resource matches strategic merge patch "ConfigMap.v1.[noGrp]/z.[noNs]": no matches for Id ConfigMap.v1.[noGrp]/z.[noNs]; failed to find unique target for patch ConfigMap.v1.[noGrp]/z.[noNs]',
  ],
])('rejects %j', async (files, message) => {
  await expect(buildKustomization('.', terminalWith(files))).rejects.toThrow(`error: ${message}`);
});

const build = (kustomization: string, resources = configMap): Promise<string> =>
  buildKustomization(
    '.',
    terminalWith({ 'kustomization.yaml': `resources: [a.yaml]\n${kustomization}`, 'a.yaml': resources }),
  );

test('merging into a ConfigMap without a hash does not add one', async () => {
  expect(await build('configMapGenerator: [{name: kz, behavior: merge, literals: [a=b]}]')).toContain('name: kz\n');
});

test('a JSON patch can add an annotation to an object without any, and replace a missing field', async () => {
  const operations = '[{op: add, path: /metadata/annotations/a, value: b}, {op: replace, path: /data/new, value: c}]';
  expect(await build(`patches: [{target: {name: kz}, patch: '${operations}'}]`)).toMatch(
    /new: c\n[^]*annotations:\n +a: b/,
  );
});

test('a custom kind named like a cluster-scoped one gets the namespace, and sorts before longer kinds', async () => {
  const resources = ['NodeClass', 'Node'].map((kind) => `apiVersion: a.io/v1\nkind: ${kind}\nmetadata: {name: a}\n`);
  expect(await build('namespace: team', resources.join('---\n'))).toMatch(
    /^.*\nkind: Node\n.*\n.*\n {2}namespace: team\n---/,
  );
});

test.each([
  ['images: [{name: a, tag: b}]', 'json: unknown field "tag"'],
  [
    'images: [{name: a, newTag: 1.2}]',
    'cannot unmarshal number into Go struct field Image.images.newTag of type string',
  ],
])('rejects the nested field in %s', async (kustomization, message) => {
  await expect(build(kustomization)).rejects.toThrow(message);
});
