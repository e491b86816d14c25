import type { Random } from '../../../../pkg/base/random.ts';
import { chance, pick } from './grammar.ts';

const object = (apiVersion: string, kind: string, name: string, rest = ''): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\n${rest}\n`;
const rbac = 'rbac.authorization.k8s.io';

const resources = [
  object(
    'apps/v1',
    'Deployment',
    'web',
    `spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: robot
      volumes: [{name: v, secret: {secretName: s}}, {name: w, configMap: {name: plain}}]
      containers:
      - {name: a, image: "reg:5000/nginx:1", envFrom: [{configMapRef: {name: g}}], ports: [{containerPort: 80}]}
      - {name: b, image: redis, env: [{name: A, value: a}, {name: B, value: b}]}`,
  ),
  object('v1', 'Service', 'web', 'spec: {selector: {app: web}, ports: [{port: 80}]}'),
  object('v1', 'ServiceAccount', 'robot'),
  object('v1', 'ConfigMap', 'plain, annotations: {count: 1}', 'data: {a: b}'),
  object(`${rbac}/v1`, 'ClusterRole', 'reader'),
  object(
    `${rbac}/v1`,
    'RoleBinding',
    'readers',
    `roleRef: {apiGroup: ${rbac}, kind: ClusterRole, name: reader}\nsubjects: [{kind: ServiceAccount, name: robot}]`,
  ),
  object('example.com/v1', 'Node', 'custom, annotations: {}'),
  object('example.com/v1', 'NodeClass', 'custom'),
];

const mergePatch = (spec: string): string =>
  `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: ${spec}}`;
const podPatch = (spec: string): string => `{patch: '${mergePatch(`{template: {spec: ${spec}}}`)}'}`;
const jsonPatch = (operation: string): string => `{target: {kind: Deployment}, patch: '- ${operation}'}`;

/** Alternatives for each field of a kustomization. */
const fields: Readonly<Record<string, readonly string[]>> = {
  namePrefix: ['a-', 'b-'],
  nameSuffix: ['-z'],
  namespace: ['one', 'two'],
  commonAnnotations: ['{note: "1"}'],
  labels: [
    '[{pairs: {a: b}}]',
    '[{pairs: {c: d}, includeSelectors: true}]',
    '[{pairs: {e: f}, includeTemplates: true}]',
  ],
  images: [
    '[{name: redis, newTag: "7"}]',
    '[{name: "reg:5000/nginx", newName: web, digest: "sha256:ab"}]',
    '[{name: redis, newtag: x, NewName: r}]',
  ],
  replicas: ['[{name: web, count: 3}]'],
  generatorOptions: ['{disableNameSuffixHash: true}', '{labels: {g: h}, immutable: true}'],
};

const patches = [
  podPatch('{containers: [{name: b, env: [{name: B, value: c}, {name: C, value: d}]}]}'),
  podPatch('{containers: [{name: a, $patch: delete}], serviceAccountName: null}'),
  podPatch('{containers: [{name: c, image: redis}], volumes: [{name: x, emptyDir: {}}]}'),
  jsonPatch('{op: replace, path: /spec/replicas, value: 2}'),
  jsonPatch('{op: add, path: /metadata/annotations/a, value: b}'),
  jsonPatch('{op: remove, path: /spec/template/spec/volumes/0}'),
  '{path: empty.yaml}',
];

const overlayFields: Readonly<Record<string, readonly string[]>> = {
  patches: patches.map((patch) => `[${patch}]`),
  patchesStrategicMerge: [`['${mergePatch('{paused: true}')}']`],
  components: ['[../component]'],
  configMapGenerator: [
    '[{name: g, behavior: merge, literals: [c=d]}]',
    '[{name: g, behavior: replace, envs: [a.env]}]',
    '[{name: plain, behavior: merge, literals: [c=d]}]',
    '[{name: empty}]',
  ],
  secretGenerator: ['[{name: empty}]', '[{name: t, type: a/b, files: [a.env]}]'],
  sortOptions: ['{order: fifo}'],
};

const mistakes = [
  'imageTags: [{name: redis, newTag: 1.2}]',
  'imageTags: [{name: redis, tag: x}]',
  'commonLabels: {a: 1}',
  'bases: [nope]',
  'bases: x',
];

/** Returns the files of a random overlay, its base and a component. */
export function generatedKustomization(random: Random): Readonly<Record<string, string>> {
  const some = (choices: typeof fields): string =>
    Object.entries(choices)
      .flatMap(([field, values]) => (chance(random, 35) ? [`${field}: ${pick(random, values)}\n`] : []))
      .join('');
  const generators =
    'configMapGenerator: [{name: g, literals: [a=b]}]\nsecretGenerator: [{name: s, literals: [k=v]}]\n';
  const mistake = chance(random, 10) ? `${pick(random, mistakes)}\n` : '';
  return {
    'base/all.yaml': resources.join('---\n'),
    'base/kustomization.yaml': `resources: [all.yaml]\n${generators}${some(fields)}`,
    'component/kustomization.yaml': `kind: Component\npatches: [${pick(random, patches.slice(0, -1))}]\n`,
    'overlay/a.env': '1A=b\n',
    'overlay/empty.yaml': '# nothing\n',
    'overlay/kustomization.yaml': `resources: [../base]\n${some(fields)}${some(overlayFields)}${mistake}`,
  };
}
