/** Defaults of pods and pod templates that are not in the schema. */
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import { at } from '../../behavior.ts';
import type { Features } from '../../features/features.ts';
import { metadataOf } from '../../meta/accessors.ts';
import { mapItems, setAbsent, withMembers, mapMember } from '../../strategy.ts';
import { defaultPodResources } from './pod-level-defaults.ts';
import { spend } from '../../../base/work.ts';

const fieldRefDefaults = (ref: JsonObject): JsonObject => setAbsent(ref, { apiVersion: 'v1' });

function httpGetDefaults(get: JsonObject): JsonObject {
  return setAbsent(get, { path: '/', scheme: 'HTTP' });
}

function probeDefaults(probe: JsonObject): JsonObject {
  const zero = (key: string): JsonValue | undefined => (probe[key] === 0 ? undefined : probe[key]);
  const own = withMembers(probe, {
    timeoutSeconds: zero('timeoutSeconds'),
    periodSeconds: zero('periodSeconds'),
    successThreshold: zero('successThreshold'),
    failureThreshold: zero('failureThreshold'),
  });
  return mapMember(
    setAbsent(own, { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 }),
    'httpGet',
    httpGetDefaults,
  );
}

/** REGISTRY/PATH:TAG@DIGEST, by the grammar of image references. */
const imageReference =
  /^(?:(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])(?:\.(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9]))*(?::[0-9]+)?\/)?[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*(?:\/[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*)*(?::[\w][\w.-]{0,127})?(?:@(?:sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}))?$/;

/** A name of this form could be an image ID, so it is invalid. */
const imageId = /^[0-9a-f]{64}$/;
const imageNameMax = 255;
/** More than a valid name, tag and digest can have together. */
const imageReferenceMax = 1024;

/**
 * Returns Always for the tag `latest` or no tag, and IfNotPresent for any other tag, a digest or an invalid reference.
 */
export function defaultPullPolicy(image: string): 'Always' | 'IfNotPresent' {
  if (image.length > imageReferenceMax || !imageReference.test(image) || imageId.test(image)) return 'IfNotPresent';
  const digest = image.indexOf('@');
  const name = digest < 0 ? image : image.slice(0, digest);
  const last = name.slice(name.lastIndexOf('/') + 1);
  // The whole name of `nginx` is docker.io/library/nginx.
  if (`${last === name ? 'library/' : ''}${name}`.length > imageNameMax) return 'IfNotPresent';
  const colon = last.lastIndexOf(':');
  const tag = colon < 0 ? '' : last.slice(colon + 1);
  if (tag === 'latest') return 'Always';
  return tag === '' && digest < 0 ? 'Always' : 'IfNotPresent';
}

function containerDefaults(container: JsonObject): JsonObject {
  spend(45);
  const image = typeof container['image'] === 'string' ? container['image'] : '';
  let result = setAbsent(container, {
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
    imagePullPolicy: defaultPullPolicy(image),
  });
  for (const probe of ['livenessProbe', 'readinessProbe', 'startupProbe'])
    result = mapMember(result, probe, probeDefaults);
  result = mapMember(result, 'lifecycle', (lifecycle) => {
    const hook = (handler: JsonObject): JsonObject => mapMember(handler, 'httpGet', httpGetDefaults);
    return mapMember(mapMember(lifecycle, 'postStart', hook), 'preStop', hook);
  });
  return mapItems(result, 'env', (env) =>
    mapMember(env, 'valueFrom', (source) => mapMember(source, 'fieldRef', fieldRefDefaults)),
  );
}

function downwardDefaults(source: JsonObject): JsonObject {
  return mapItems(setAbsent(source, { defaultMode: 420 }), 'items', (item) =>
    mapMember(item, 'fieldRef', fieldRefDefaults),
  );
}

function projectedDefaults(source: JsonObject): JsonObject {
  return mapItems(setAbsent(source, { defaultMode: 420 }), 'sources', (part) => {
    const withToken = mapMember(part, 'serviceAccountToken', (token) => setAbsent(token, { expirationSeconds: 3600 }));
    return mapMember(withToken, 'downwardAPI', (api) =>
      mapItems(api, 'items', (item) => mapMember(item, 'fieldRef', fieldRefDefaults)),
    );
  });
}

const volumeDefaults: Readonly<Record<string, (source: JsonObject) => JsonObject>> = {
  secret: (source) => setAbsent(source, { defaultMode: 420 }),
  configMap: (source) => setAbsent(source, { defaultMode: 420 }),
  downwardAPI: downwardDefaults,
  projected: projectedDefaults,
  hostPath: (source) => setAbsent(source, { type: '' }),
  ephemeral: (source) =>
    mapMember(source, 'volumeClaimTemplate', (template) => mapMember(template, 'spec', claimSpecDefaults)),
};

/** Sets the defaults of a PersistentVolumeClaim's spec, also in templates. */
export function claimSpecDefaults(spec: JsonObject): JsonObject {
  return setAbsent(spec, { volumeMode: 'Filesystem' });
}

function volumeSourceDefaults(volume: JsonObject, features: Features): JsonObject {
  if (Object.keys(volume).every((key) => key === 'name')) return { ...volume, emptyDir: {} };
  let result = volume;
  for (const [source, change] of Object.entries(volumeDefaults)) result = mapMember(result, source, change);
  if (!features.enabled('ImageVolume')) return result;
  return mapMember(result, 'image', (image) =>
    setAbsent(image, { pullPolicy: defaultPullPolicy(String(image['reference'] ?? '')) }),
  );
}

/** Sets serviceAccountName and its deprecated name serviceAccount to the same value. */
function serviceAccountAlias(spec: JsonObject): JsonObject {
  const name = spec['serviceAccountName'] ?? spec['serviceAccount'];
  return name === undefined ? spec : { ...spec, serviceAccountName: name, serviceAccount: name };
}

/** Sets the defaults of a pod spec in a pod or a template. */
function podSpecDefaults(spec: JsonObject, features: Features): JsonObject {
  let result = setAbsent(serviceAccountAlias(spec), {
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    securityContext: {},
    terminationGracePeriodSeconds: 30,
    schedulerName: 'default-scheduler',
  });
  for (const list of ['initContainers', 'containers', 'ephemeralContainers'])
    result = mapItems(result, list, containerDefaults);
  return mapItems(result, 'volumes', (volume) => volumeSourceDefaults(volume, features));
}

/** Sets the defaults of the template in {template: {spec}}. */
export function templateDefaults(holder: JsonObject, features: Features): JsonObject {
  return mapMember(holder, 'template', (template) =>
    mapMember(template, 'spec', (spec) => podSpecDefaults(spec, features)),
  );
}

/** A Job or ReplicationController without labels gets those of its template. */
export function withTemplateLabels(object: JsonObject): JsonObject {
  const labels = at(object, 'spec', 'template', 'metadata', 'labels') ?? {};
  const metadata = metadataOf(object);
  return Object.keys(metadata['labels'] ?? {}).length === 0 && Object.keys(labels).length > 0
    ? { ...object, metadata: { ...metadata, labels } }
    : object;
}

function resourceDefaults(container: JsonObject): JsonObject {
  return mapMember(container, 'resources', (resources) => {
    const limits = resources['limits'];
    if (typeof limits !== 'object' || limits === null) return resources;
    return {
      ...resources,
      requests: setAbsent(
        resources['requests'] as JsonObject | undefined,
        limits as Readonly<Record<string, JsonValue>>,
      ),
    };
  });
}

function hostPortDefaults(container: JsonObject): JsonObject {
  return mapItems(container, 'ports', (port) =>
    port['hostPort'] === undefined && port['containerPort'] !== undefined
      ? { ...port, hostPort: port['containerPort'] }
      : port,
  );
}

/** Sets the defaults of a pod, including those that templates do not get. */
export function podDefaults(pod: JsonObject, features: Features): JsonObject {
  return mapMember(pod, 'spec', (spec) => {
    let result = setAbsent(podSpecDefaults(spec, features), { enableServiceLinks: true });
    for (const list of ['initContainers', 'containers']) {
      result = mapItems(result, list, resourceDefaults);
      if (result['hostNetwork'] === true) result = mapItems(result, list, hostPortDefaults);
    }
    // With this gate, pod-level resources are defaulted after admission, which can add containers.
    return features.enabled('PodLevelResourcesFixDefaulting') ? result : defaultPodResources(result);
  });
}
