import { at } from '../../api/behavior.ts';
import { sleep } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { randomName } from '../../base/random.ts';
import type { Container, Pod, ServiceAccount, Volume } from '../../generated/types/core-v1.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { plainError } from '../contracts/api-error.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { podReferences } from '../../api/pod-references.ts';
import { forResource, objectOf, podOf, forbid, type MutateAttributes } from './plugin.ts';

const defaultAccount = 'default';
const volumePrefix = 'kube-api-access-';
const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
const tokenSeconds = 3607;
const mirrorAnnotation = 'kubernetes.io/config.mirror';
const enforceAnnotation = 'kubernetes.io/enforce-mountable-secrets';
/** The controller manager creates the default account shortly after its namespace. */
const lookupTries = 10;
const lookupPauseMs = 100;

const isNewPod = forResource(['CREATE'], '', 'pods');
const addsEphemeralContainers = forResource(['UPDATE'], '', 'pods/ephemeralcontainers');

/**
 * Sets the service account of a pod, the account's pull secrets, and a volume with token, CA certificate and namespace.
 * Checks that the pod, and ephemeral containers that are added later, use only the Secrets that the account may mount.
 */
export class ServiceAccountPlugin implements AdmissionPlugin {
  readonly name = 'ServiceAccount';
  readonly handles: AdmissionPlugin['handles'] = (operation, target) =>
    isNewPod(operation, target) || addsEphemeralContainers(operation, target);
  readonly #deps: Pick<ServerDeps, 'storage' | 'clock' | 'random'>;
  constructor(deps: Pick<ServerDeps, 'storage' | 'clock' | 'random'>) {
    this.#deps = deps;
  }

  async mutate(attributes: MutateAttributes): Promise<JsonObject> {
    if (attributes.operation !== 'CREATE') return attributes.object;
    const pod = podOf(attributes.object);
    if (isMirror(pod)) {
      await this.validate(attributes);
      return attributes.object;
    }
    const name = (pod.spec.serviceAccountName ?? '') === '' ? defaultAccount : (pod.spec.serviceAccountName as string);
    const account = await this.#account(attributes, name);
    let spec: Pod['spec'] = { ...pod.spec, serviceAccountName: name, serviceAccount: name };
    if (spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true) spec = this.#withToken(spec);
    if ((spec.imagePullSecrets ?? []).length === 0 && (account.imagePullSecrets ?? []).length > 0) {
      spec = { ...spec, imagePullSecrets: (account.imagePullSecrets ?? []).map((secret) => ({ ...secret })) };
    }
    const object = objectOf({ ...pod, spec });
    await this.validate({ ...attributes, object });
    return object;
  }

  /** Runs again after all plugins that change the pod. */
  async validate(attributes: AdmissionAttributes): Promise<void> {
    const pod = podOf(attributes.object ?? {});
    if (attributes.operation === 'CREATE' && isMirror(pod)) {
      const problem = mirrorProblem(attributes.object ?? {});
      if (problem !== undefined) throw forbid(attributes, problem);
      return;
    }
    const { serviceAccountName = '' } = pod.spec;
    if (serviceAccountName === '')
      throw forbid(
        attributes,
        `no service account specified for pod ${attributes.namespace}/${pod.metadata.name ?? ''}`,
      );
    const account = await this.#account(attributes, serviceAccountName);
    if (!parseBool(account.metadata.annotations?.[enforceAnnotation])) return;
    if (attributes.operation === 'CREATE') {
      const problem = secretProblem(pod.spec, account);
      if (problem !== undefined) throw forbid(attributes, problem);
      return;
    }
    // Upstream rejects these with status 500 and only the reason.
    const problem = environmentProblem('ephemeral container', pod.spec.ephemeralContainers, account);
    if (problem !== undefined) throw plainError(problem);
  }

  async #account(attributes: AdmissionAttributes, name: string): Promise<ServiceAccount> {
    const account = await this.#find(attributes.namespace, name);
    if (account === undefined)
      throw forbid(
        attributes,
        `error looking up service account ${attributes.namespace}/${name}: serviceaccount "${name}" not found`,
      );
    return account;
  }

  async #find(namespace: string, name: string): Promise<ServiceAccount | undefined> {
    const resource = storedAt('', 'serviceaccounts');
    for (let tries = name === defaultAccount ? lookupTries : 1; ; tries--) {
      for (const match of ['any', 'latest'] as const) {
        const stored = await this.#deps.storage.get(resource, { namespace, name }, { match });
        if (stored !== undefined) return stored.object as ServiceAccount;
      }
      if (tries <= 1) return undefined;
      await sleep(this.#deps.clock, lookupPauseMs);
    }
  }

  #withToken(spec: Pod['spec']): Pod['spec'] {
    const existing = spec.volumes?.find((volume) => volume.name.startsWith(volumePrefix));
    const name = existing?.name ?? `${volumePrefix}${randomName(this.#deps.random, 5)}`;
    const mounts = (container: Container): boolean =>
      (container.volumeMounts ?? []).some((mount) => mount.mountPath === mountPath);
    const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
    if (containers.every(mounts)) return spec;
    const mount = (container: Container): Container =>
      mounts(container)
        ? container
        : {
            ...container,
            volumeMounts: [...(container.volumeMounts ?? []), { name, readOnly: true, mountPath }],
          };
    return {
      ...spec,
      volumes: existing === undefined ? [...(spec.volumes ?? []), tokenVolume(name)] : spec.volumes,
      ...(spec.initContainers === undefined ? {} : { initContainers: spec.initContainers.map(mount) }),
      containers: (spec.containers ?? []).map(mount),
    };
  }
}

function tokenVolume(name: string): Volume {
  return {
    name,
    projected: {
      sources: [
        { serviceAccountToken: { expirationSeconds: tokenSeconds, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        {
          downwardAPI: {
            items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
          },
        },
      ],
      defaultMode: 420,
    },
  };
}

const isMirror = (pod: Pod): boolean => pod.metadata.annotations?.[mirrorAnnotation] !== undefined;

/** The strings that strconv.ParseBool treats as true. */
const parseBool = (text: string | undefined): boolean => /^(?:1|t|T|TRUE|true|True)$/.test(text ?? '');

/** A mirror pod may not refer to API objects that its static pod cannot use. */
function mirrorProblem(pod: JsonObject): string | undefined {
  const kinds = new Set(podReferences(pod).map(([kind]) => kind));
  if (kinds.has('serviceaccount')) return 'a mirror pod may not reference service accounts';
  if (kinds.has('secret')) return 'a mirror pod may not reference secrets';
  const volumes = at(pod, 'spec', 'volumes');
  const usesToken =
    Array.isArray(volumes) &&
    volumes.some((volume: JsonObject) => {
      const sources = at(volume, 'projected', 'sources');
      return (
        Array.isArray(sources) && sources.some((source: JsonObject) => source['serviceAccountToken'] !== undefined)
      );
    });
  return usesToken ? 'a mirror pod may not use ServiceAccountToken volume projections' : undefined;
}

type SecretUser = Pick<Container, 'name' | 'env' | 'envFrom'>;

const reason = (account: ServiceAccount): string =>
  `is not allowed because service account ${account.metadata.name ?? ''} does not reference that`;

function secretProblem(spec: Pod['spec'], account: ServiceAccount): string | undefined {
  const allowed = new Set((account.secrets ?? []).map((secret) => secret.name));
  for (const volume of spec.volumes ?? []) {
    const secret = volume.secret?.secretName;
    if (secret !== undefined && !allowed.has(secret))
      return `volume with secret.secretName="${secret}" ${reason(account)} secret`;
  }
  const inContainers =
    environmentProblem('init container', spec.initContainers, account) ??
    environmentProblem('container', spec.containers, account);
  if (inContainers !== undefined) return inContainers;
  const pullAllowed = new Set((account.imagePullSecrets ?? []).map((secret) => secret.name));
  const pulls = spec.imagePullSecrets ?? [];
  const index = pulls.findIndex((secret) => !pullAllowed.has(secret.name));
  return index < 0
    ? undefined
    : `imagePullSecrets[${index}].name="${pulls[index]?.name ?? ''}" ${reason(account)} imagePullSecret`;
}

function environmentProblem(
  kind: string,
  containers: readonly SecretUser[] | undefined,
  account: ServiceAccount,
): string | undefined {
  const allowed = new Set((account.secrets ?? []).map((secret) => secret.name));
  for (const container of containers ?? []) {
    for (const variable of container.env ?? []) {
      const secret = variable.valueFrom?.secretKeyRef?.name;
      if (secret !== undefined && !allowed.has(secret))
        return `${kind} ${container.name} with envVar ${variable.name} referencing secret.secretName="${secret}" ${reason(account)} secret`;
    }
    for (const source of container.envFrom ?? []) {
      const secret = source.secretRef?.name;
      if (secret !== undefined && !allowed.has(secret))
        return `${kind} ${container.name} with envFrom referencing secret.secretName="${secret}" ${reason(account)} secret`;
    }
  }
  return undefined;
}
