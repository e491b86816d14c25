import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { type ControlPlane, type Snapshot, startControlPlane } from '../../../libraries/embedded/control-plane.ts';
import { processIdentity } from '../../../libraries/embedded/identity.ts';
import { CheckError, type CheckOptions } from '../check-options.ts';
import { objectPattern } from '../state/fields.ts';
import { kubectl } from './kubectl.ts';
import { describes, type Manifest, readInstallPath } from './manifests.ts';

/** The result of applying the manifests of --install. */
interface Applied {
  readonly objects: readonly Manifest[];
  /** Whether the API server calls webhooks that the operator serves. */
  readonly hasWebhooks: boolean;
  readonly notes: readonly string[];
}

/** The cluster that every run starts from, and the operator's credentials for it. */
export interface Installation extends Applied {
  readonly snapshot: Snapshot;
  readonly user: string;
  readonly token: string;
  /** Whether this is the release to upgrade from. Its permissions are not under test, so it is an admin. */
  readonly isOld: boolean;
}

interface InstallOptions {
  /** Additional RBAC rules. */
  readonly grants?: readonly JsonValue[];
  readonly isOld?: boolean;
}

/** The API server rejected a manifest. */
export class InstallError extends CheckError {
  readonly output: string;
  constructor(output: string) {
    const hint = output.includes('no matches for kind')
      ? '\nTo leave an object out, use --skip-install KIND[/NAME].'
      : '';
    super(`installation failed: ${output}${hint}`);
    this.output = output;
  }
}

const rbac = 'rbac.authorization.k8s.io';
const ownName = 'coxswain:check-operator';
const apply = ['apply', '--server-side', '--force-conflicts'];
const groupOf = (apiVersion: string): string => (apiVersion.includes('/') ? apiVersion.replace(/\/.*/, '') : '');
const isCrd = ({ kind }: Manifest): boolean => kind === 'CustomResourceDefinition';
const isWebhookConfiguration = ({ kind }: Manifest): boolean =>
  /^(?:Mutating|Validating)WebhookConfiguration$/.test(kind);

/** Points an object's admission or conversion webhooks at loopback. Returns the same object if it has none. */
function withLocalWebhooks(object: Manifest, port: number, caPem: string): Manifest {
  const caBundle = Buffer.from(caPem).toString('base64');
  const redirect = (webhook: JsonObject): JsonObject => {
    const { service, url = '' } = isJsonObject(webhook['clientConfig']) ? webhook['clientConfig'] : {};
    const path = isJsonObject(service) ? (service['path'] ?? '/') : String(url).replace(/^https:\/\/[^/]*/, '');
    return { ...webhook, clientConfig: { url: `https://127.0.0.1:${port}${String(path)}`, caBundle } };
  };
  if (isWebhookConfiguration(object)) return { ...object, webhooks: jsonObjects(object['webhooks']).map(redirect) };
  const { spec } = object;
  if (!isCrd(object) || !isJsonObject(spec)) return object;
  const { conversion } = spec;
  if (!isJsonObject(conversion) || !isJsonObject(conversion['webhook'])) return object;
  return { ...object, spec: { ...spec, conversion: { ...conversion, webhook: redirect(conversion['webhook']) } } };
}

function binding(name: string, role: string, account: JsonObject): Manifest {
  return {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: role },
    subjects: [{ kind: 'ServiceAccount', ...account }],
  };
}

function parseAccount(text = 'kube-system/check-operator'): { readonly namespace: string; readonly name: string } {
  const [, namespace, name] = /^([^/]+)\/([^/]+)$/.exec(text) ?? [];
  if (namespace === undefined || name === undefined)
    throw new CheckError(`--service-account: "${text}" must be NAMESPACE/NAME`);
  return { namespace, name };
}

async function run(
  controlPlane: ControlPlane,
  args: readonly string[],
  objects?: readonly JsonObject[],
): Promise<string> {
  if (objects?.length === 0) return '';
  const { ok, stdout, stderr } = await kubectl(controlPlane, objects ? [...args, '-f', '-'] : args, objects);
  if (!ok) throw new InstallError(stderr);
  return stdout;
}

/** Gives the operator these RBAC rules, in addition to those of its manifests. */
export async function grant(controlPlane: ControlPlane, rules: readonly JsonValue[]): Promise<void> {
  await run(controlPlane, apply, [
    { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: { name: ownName }, rules },
  ]);
}

/** Reads the manifests, without those of --skip-install and those for add-ons and platforms that the cluster lacks. */
async function readInstallable(
  controlPlane: ControlPlane,
  { install: targets, skipInstall }: CheckOptions,
): Promise<Pick<Applied, 'objects' | 'notes'>> {
  const skipped = skipInstall.map(objectPattern);
  const all = (await Promise.all(targets.map((target) => readInstallPath(controlPlane, target)))).flat();
  const given = all.filter((object) => !skipped.some((matches) => matches(object)));
  const groups = new Set([
    ...(await run(controlPlane, ['api-versions'])).split('\n').map(groupOf),
    ...given.filter(isCrd).map(({ metadata }) => metadata.name?.replace(/^[^.]*\./, '')),
  ]);
  // The group of a CRD has a dot, so an unknown group without one is a mistake.
  const lacksCrd = ({ apiVersion }: Manifest): boolean =>
    groupOf(apiVersion).includes('.') && !groups.has(groupOf(apiVersion));
  return {
    objects: given.filter((object) => !lacksCrd(object)),
    notes: given
      .filter(lacksCrd)
      .map(({ kind, metadata }) => `${kind} ${metadata.name} was not installed, because its CRD is missing`),
  };
}

/** Applies the manifests, and creates the operator's account and missing namespaces. */
async function applyManifests(
  controlPlane: ControlPlane,
  options: CheckOptions,
  { grants = [], isOld = false }: InstallOptions,
): Promise<Applied & { readonly token: string }> {
  const account = parseAccount(options.serviceAccount);
  const { objects: given, notes } = await readInstallable(controlPlane, options);
  const { certPem } = (await processIdentity()).ca;
  const objects = given.map((object) => withLocalWebhooks(object, options.webhookPort, certPem));
  const hasWebhooks = objects.some((object) => !given.includes(object));
  if (isOld) objects.push(binding(`${ownName}:old-release`, 'cluster-admin', account));
  const namespaces = new Set([
    'default',
    account.namespace,
    ...objects.flatMap(({ metadata }) => metadata.namespace ?? []),
  ]);
  await grant(controlPlane, grants);
  await run(controlPlane, apply, [
    ...[...namespaces].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    ...[...namespaces].map((namespace) => ({
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { namespace, name: 'default' },
    })),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: account },
    binding(ownName, options.serviceAccount ? ownName : 'cluster-admin', account),
    ...objects.filter(isCrd),
  ]);
  await run(controlPlane, ['wait', '--for=condition=Established', '--timeout=60s'], objects.filter(isCrd));
  await run(
    controlPlane,
    apply,
    objects.filter((object) => !isCrd(object) && !isWebhookConfiguration(object)),
  );
  const token = await run(controlPlane, ['create', 'token', account.name, '-n', account.namespace, '--duration=168h']);
  // Webhooks come last, because the operator is not running yet to admit anything.
  await run(controlPlane, apply, objects.filter(isWebhookConfiguration));
  return { objects, hasWebhooks, notes, token: token.trim() };
}

/** Installs the operator's manifests in a new cluster. */
export async function install(options: CheckOptions, installOptions: InstallOptions = {}): Promise<Installation> {
  const { namespace, name } = parseAccount(options.serviceAccount);
  const controlPlane = await startControlPlane({ nodes: options.nodes, kubernetesVersion: options.kubernetesVersion });
  try {
    return {
      ...(await applyManifests(controlPlane, options, installOptions)),
      snapshot: controlPlane.snapshot(),
      user: `system:serviceaccount:${namespace}:${name}`,
      isOld: installOptions.isOld === true,
    };
  } finally {
    await controlPlane.stop();
  }
}

/**
 * Applies the new release's manifests over the old one's. Like `helm upgrade`, it removes the permissions and admission
 * rules that the new release no longer has.
 */
export async function installOver(
  controlPlane: ControlPlane,
  options: CheckOptions,
  old: Installation,
  current: Installation,
): Promise<void> {
  const isDropped = (object: Manifest): boolean =>
    [rbac, 'admissionregistration.k8s.io'].includes(groupOf(object.apiVersion)) &&
    !current.objects.some((one) => describes(one, object));
  const obsolete = old.objects.filter((object) => isWebhookConfiguration(object) || isDropped(object));
  await run(controlPlane, ['delete', '--ignore-not-found', '--wait=false'], obsolete);
  await applyManifests(controlPlane, options, {});
}
