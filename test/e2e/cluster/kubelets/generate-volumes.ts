import type { JsonObject } from '../../../../pkg/base/json.ts';
import type {
  DownwardAPIVolumeFile,
  KeyToPath,
  Volume,
  VolumeMount,
  VolumeProjection,
} from '../../../../pkg/generated/types/core-v1.ts';
import type { Choices } from './choices.ts';

/** Every value that the update changes contains the edition, so a file shows whether its kubelet has caught up. */
export type Edition = 'first-edition' | 'second-edition';

/** Keys that both editions have. Two of them are also properties of every JavaScript object. */
const lastingKeys = ['app.conf', 'constructor', '__proto__', '.hidden'];

/**
 * Returns the ConfigMaps and Secrets of the pod `name`. The update changes every value, replaces the key `removed` with
 * `added`, deletes the objects `NAME-early` and creates `NAME-late`.
 */
export function podObjects(name: string, edition: Edition): readonly JsonObject[] {
  const isFirst = edition === 'first-edition';
  const data = (kind: string, encode: (text: string) => string): JsonObject =>
    Object.fromEntries(
      [...lastingKeys, isFirst ? 'removed' : 'added'].map((key) => [key, encode(`${kind} ${key} ${edition}`)]),
    );
  return [name, `${name}-${isFirst ? 'early' : 'late'}`].flatMap((each) => {
    const common = { apiVersion: 'v1', metadata: { name: each, labels: { pod: name, edition } } };
    return [
      { ...common, kind: 'ConfigMap', data: data('map', String), binaryData: { binary: btoa(`\x01${edition}\n`) } },
      { ...common, kind: 'Secret', data: { ...data('secret', btoa), empty: '' } },
    ];
  });
}

const modes = [0o400, 0o440, 0o444, 0o600, 0o755];

/** `stem` keeps the paths of one source apart from those of the others, except for `shared`. */
function itemPath(choose: Choices, stem: string): string {
  return choose.one(stem, stem, `./${stem}`, `dir/${stem}`, `dir//deep/./${stem}`, `${stem}.d/`, `with space ${stem}`);
}

interface KeySource {
  readonly name: string;
  readonly optional: boolean;
  readonly items: readonly KeyToPath[];
}

function keySource(choose: Choices, pod: string, stem: string): KeySource {
  const name = choose.one(pod, pod, pod, `${pod}-early`, `${pod}-late`);
  const optional = name !== pod || choose.chance(0.3);
  const keys = choose.some(0.6, ...lastingKeys, ...(optional ? ['removed', 'added', 'toString'] : []));
  const items = keys.map((key, index) => ({
    key,
    path: itemPath(choose, `${stem}${index}`),
    ...choose.maybe(0.3, { mode: choose.one(...modes) }),
  }));
  return { name, optional, items: choose.chance(0.5) ? items : [] };
}

function downwardItems(choose: Choices, stem: string): readonly DownwardAPIVolumeFile[] {
  const fields = ['name', 'namespace', 'uid', 'annotations', "labels['edition']", "annotations['constructor']"];
  const resources = ['limits.memory', 'requests.cpu', 'limits.cpu', 'requests.ephemeral-storage'];
  return [
    ...['labels', ...choose.some(0.4, ...fields)].map((field) => ({ fieldRef: { fieldPath: `metadata.${field}` } })),
    ...choose.some(0.3, ...resources).map((resource) => ({
      resourceFieldRef: {
        containerName: 'main0',
        resource,
        ...choose.maybe(0.5, { divisor: resource.endsWith('cpu') ? '1m' : '1Mi' }),
      },
    })),
  ].map((item, index) => ({
    ...item,
    path: itemPath(choose, `${stem}${index}`),
    ...choose.maybe(0.2, { mode: choose.one(...modes) }),
  }));
}

function projections(choose: Choices, pod: string): readonly VolumeProjection[] {
  return choose.some<VolumeProjection>(
    0.6,
    { configMap: keySource(choose, pod, 'map') },
    { secret: keySource(choose, pod, 'secret') },
    { downwardAPI: { items: downwardItems(choose, 'field') } },
    { serviceAccountToken: { path: itemPath(choose, 'token'), ...choose.maybe(0.5, { audience: 'test' }) } },
    {},
  );
}

function volumeSource(choose: Choices, pod: string): Omit<Volume, 'name'> {
  const mode = choose.maybe(0.4, { defaultMode: choose.one(...modes) });
  const { name, ...keys } = keySource(choose, pod, 'item');
  return choose.one<Omit<Volume, 'name'>>(
    { configMap: { name, ...keys, ...mode } },
    { configMap: { name: pod, items: [], ...mode } },
    { secret: { secretName: name, ...keys, ...mode } },
    { secret: { secretName: pod, items: [], ...mode } },
    { downwardAPI: { items: downwardItems(choose, 'field'), ...mode } },
    { projected: { sources: projections(choose, pod), ...mode } },
    { projected: { sources: projections(choose, pod), ...mode } },
    { emptyDir: {} },
    { emptyDir: { medium: 'Memory', ...choose.maybe(0.5, { sizeLimit: '8Mi' }) } },
  );
}

export function generateVolumes(choose: Choices, pod: string): readonly Volume[] {
  return Array.from({ length: choose.one(2, 3, 4, 5) }, (_, index) => ({
    name: `v${index}`,
    ...volumeSource(choose, pod),
  }));
}

/** The volume always has the file `app.conf`. */
function hasAllKeys({ configMap, secret }: Volume): boolean {
  const source = configMap ?? secret;
  return source !== undefined && source.optional === undefined;
}

/** Returns one container's mounts, all under /m. The name of a mount with a subPath starts with `sub`. */
export function generateMounts(choose: Choices, volumes: readonly Volume[]): readonly VolumeMount[] {
  const mounts: VolumeMount[] = [];
  const outers: { readonly at: string; readonly isWritable: boolean; readonly isStable: boolean }[] = [];
  for (const volume of choose.some(0.8, ...volumes)) {
    const { name, emptyDir } = volume;
    const outer = outers.length > 0 && choose.chance(0.6) ? choose.one(...outers) : undefined;
    // These hide entries of the outer volume. Upstream detaches such a mount when an update removes the entry.
    const hiding = outer?.isStable === true ? [`dir/${name}`, '.hidden'] : [];
    const wanted = outer === undefined ? `/m/${name}` : `${outer.at}/${choose.one(name, `a/${name}`, ...hiding)}`;
    const at = outers.some((each) => each.at === wanted) ? `/m/${name}` : wanted;
    // runc cannot create a mount point in a read-only emptyDir, so those have no nested mounts.
    const readOnly = choose.chance(0.2);
    mounts.push({ name, mountPath: choose.one(at, at, `${at}/`), readOnly });
    const isStable = !JSON.stringify(volume).includes('"optional":true');
    if (emptyDir === undefined || !readOnly) outers.push({ at, isWritable: emptyDir !== undefined, isStable });
    if (!choose.chance(0.4)) continue;
    if (emptyDir !== undefined) {
      const subPath = choose.one({ subPath: 'made/here' }, { subPathExpr: '$(POD_NAME)/logs' });
      mounts.push({ name, mountPath: `${outer?.at ?? '/m'}/sub-${name}`, ...subPath });
    } else if (hasAllKeys(volume)) {
      // Upstream cannot mount a file inside a volume that it writes, because it creates a directory as the mount point.
      const parent = outer?.isWritable === true ? outer.at : '/m';
      mounts.push({ name, mountPath: `${parent}/sub-${name}`, subPath: choose.one('app.conf', 'app.conf', 'missing') });
    }
  }
  return mounts;
}
