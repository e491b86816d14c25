import { shapeProblem, type FileShape } from '../../api/file-shape.ts';

const head = { kind: 'string', apiVersion: 'string' } as const;
const tolerations: FileShape = [
  { key: 'string', operator: 'string', value: 'string', effect: 'string', tolerationSeconds: 'integer' },
];
const policy = { ...head, staticManifestsDir: 'string' } as const;
const webhook: FileShape = { ...policy, kubeConfigFile: 'string', staticOrder: 'string' };
const levels = Object.fromEntries(
  ['enforce', 'audit', 'warn'].flatMap((mode) => [mode, `${mode}-version`]).map((name) => [name, 'string'] as const),
);

/** The AdmissionConfiguration itself, and the configuration of each plugin. */
const shapes: Readonly<Record<string, FileShape>> = {
  AdmissionConfiguration: { ...head, plugins: [{ name: 'string', path: 'string', configuration: { '*': 'any' } }] },
  EventRateLimit: { ...head, limits: [{ type: 'string', qps: 'integer', burst: 'integer', cacheSize: 'integer' }] },
  MutatingAdmissionPolicy: policy,
  MutatingAdmissionWebhook: webhook,
  PodNodeSelector: { podNodeSelectorPluginConfig: { '*': 'string' } },
  PodSecurity: {
    ...head,
    defaults: levels,
    exemptions: { usernames: ['string'], runtimeClasses: ['string'], namespaces: ['string'] },
  },
  PodTolerationRestriction: { ...head, default: tolerations, whitelist: tolerations },
  ResourceQuota: {
    ...head,
    limitedResources: [
      {
        apiGroup: 'string',
        resource: 'string',
        matchContains: ['string'],
        matchScopes: [{ scopeName: 'string', operator: 'string', values: ['string'] }],
      },
    ],
  },
  ValidatingAdmissionPolicy: policy,
  ValidatingAdmissionWebhook: webhook,
};

/** Upstream decodes these strictly. */
const strict: ReadonlySet<string> = new Set([
  'AdmissionConfiguration',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionWebhook',
  'PodSecurity',
  'ResourceQuota',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
]);

/** Returns `field: cause` for the first field of the wrong type. */
export function configShapeProblem(name: string, value: unknown): string | undefined {
  const shape = Object.hasOwn(shapes, name) ? shapes[name] : undefined;
  const problem = shapeProblem(value, shape ?? 'any', strict.has(name) ? 'reject' : 'ignore');
  return problem === undefined ? undefined : `${problem.path}: ${problem.message}`;
}
