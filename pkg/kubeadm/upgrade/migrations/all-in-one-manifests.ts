/**
 * With the feature gate AllInOne, releases up to 2.5.0 ran kube-controller-manager and kube-scheduler in the process of
 * kube-apiserver: `coxswain all-in-one kube-apiserver FLAG... -- kube-controller-manager FLAG... -- kube-scheduler ...`.
 */
import { readYaml } from '../../../api/yaml/read-yaml.ts';
import { yamlText } from '../../../api/yaml/yaml-text.ts';
import { attempt } from '../../../base/errors.ts';
import { objectOrEmpty, type JsonObject } from '../../../base/json.ts';
import type { Container, Pod } from '../../../generated/types/core-v1.ts';
import { manifestFile, type Component } from '../../control-plane/static-pods.ts';
import type { NodeFiles } from '../../node/files.ts';
import { copyOf } from '../../node/generated-files.ts';
import { containersOf, wordsOf } from '../manifest-parts.ts';

/** Each gets the request and the probe that a separate pod had in those releases. */
const parts = {
  'kube-controller-manager': { cpu: '200m', kubeconfig: 'kubeconfig-controller-manager', port: 10257 },
  'kube-scheduler': { cpu: '100m', kubeconfig: 'kubeconfig-scheduler', port: 10259 },
  'kube-apiserver': { cpu: '250m', kubeconfig: undefined, port: undefined },
} as const;
const sharedCpu = '550m';

export type ManifestFiles = Pick<NodeFiles, 'readIfExists' | 'write'>;
type SharedComponent = Exclude<Component, 'etcd'>;

/** The API server is last, because its manifest is the source of all three. */
export const sharedComponents = Object.keys(parts) as readonly SharedComponent[];

const runsAll = (container: object): boolean => wordsOf(container as JsonObject)[1] === 'all-in-one';

export function isAllInOnePod(pod: object): boolean {
  return containersOf(pod as JsonObject).some(runsAll);
}

function commandOf(component: SharedComponent, shared: readonly string[]): readonly string[] {
  const words = shared.slice(shared.indexOf(component));
  const end = words.indexOf('--');
  return ['coxswain', ...(end < 0 ? words : words.slice(0, end))];
}

const certificateVolume = /^(k8s-certs|ca-certs|etc-pki-.*|(etc|usr-share|usr-local-share)-ca-certificates)$/;

/** The manifest does not say which component needs a volume of the user's, so each keeps them all. */
function volumesOf<Volume extends { readonly name: string }>(
  component: SharedComponent,
  shared: readonly Volume[] = [],
): Volume[] {
  return shared.flatMap((volume) => {
    const { name } = volume;
    if (name === parts[component].kubeconfig) return [{ ...volume, name: 'kubeconfig' }];
    if (Object.values(parts).some(({ kubeconfig }) => kubeconfig === name)) return [];
    if (component !== 'kube-apiserver' && /^etcd-certs-\d+$/.test(name)) return [];
    return component === 'kube-scheduler' && certificateVolume.test(name) ? [] : [volume];
  });
}

function containerOf(component: SharedComponent, shared: Container): Container {
  const { cpu, port } = parts[component];
  const { resources, livenessProbe, startupProbe } = shared;
  const hasOwnRequest = component === 'kube-apiserver' && resources?.requests?.['cpu'] !== sharedCpu;
  const container = {
    ...shared,
    name: component,
    command: commandOf(component, shared.command ?? []),
    resources: hasOwnRequest ? resources : { ...resources, requests: { ...resources?.requests, cpu } },
    volumeMounts: volumesOf(component, shared.volumeMounts),
  };
  if (port === undefined) return container as Container;
  const { ports: _ports, readinessProbe: _readiness, ...others } = container;
  const ownPort = container.command.findLast((word) => word.startsWith('--secure-port='))?.split('=')[1];
  const httpGet = { host: '127.0.0.1', path: '/healthz', port: Number(ownPort ?? port), scheme: 'HTTPS' };
  const isProbed = httpGet.port !== 0;
  return {
    ...others,
    livenessProbe: isProbed ? { ...livenessProbe, httpGet } : undefined,
    startupProbe: isProbed ? { ...startupProbe, httpGet } : undefined,
  } as Container;
}

/** Returns the pod of one component, with its flags and the user's edits. Sidecars stay with the API server. */
export function separatePod(component: SharedComponent, shared: JsonObject): JsonObject {
  const { metadata, spec } = shared as unknown as Required<Pod>;
  const isApiServer = component === 'kube-apiserver';
  const containers = spec.containers.flatMap((container) => {
    if (runsAll(container)) return [containerOf(component, container)];
    return isApiServer ? [container] : [];
  });
  const pod = {
    ...shared,
    metadata: isApiServer
      ? metadata
      : { name: component, namespace: metadata.namespace, labels: { ...metadata.labels, component } },
    spec: {
      ...spec,
      initContainers: isApiServer ? spec.initContainers : undefined,
      containers,
      volumes: volumesOf(component, spec.volumes),
    },
  };
  // The round trip drops the undefined fields.
  return JSON.parse(JSON.stringify(pod)) as JsonObject;
}

async function splitFile(files: ManifestFiles, fileOf: (component: Component) => string): Promise<boolean> {
  const text = await files.readIfExists(fileOf('kube-apiserver'));
  if (text?.includes('all-in-one') !== true) return false;
  const shared = objectOrEmpty(attempt(() => readYaml(text)));
  if (!isAllInOnePod(shared)) return false;
  for (const component of sharedComponents) {
    await files.write(fileOf(component), yamlText(separatePod(component, shared)));
  }
  return true;
}

/**
 * Gives each component its own manifest, with the same image, and returns whether they had shared one. kubeadm's copy
 * is split in the same way, so that an upgrade still finds the user's edits. It also works on a stopped node's disk.
 */
export async function splitAllInOneManifests(files: ManifestFiles): Promise<boolean> {
  await splitFile(files, (component) => copyOf(manifestFile(component)));
  return splitFile(files, manifestFile);
}
