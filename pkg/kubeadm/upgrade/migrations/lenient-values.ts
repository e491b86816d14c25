/**
 * Releases up to 3.0.0 started with some values that upstream rejects, so that a cluster may have stored them: words
 * such as `yes` in --runtime-config, invalid feature gates in a configuration file, and a kubelet's fields outside
 * their limits.
 */
import { limitErrors } from '../../../api/componentconfig/kubelet-limits.ts';
import { readFeatures } from '../../../api/features/read-features.ts';
import { readYaml } from '../../../api/yaml/read-yaml.ts';
import { yamlText } from '../../../api/yaml/yaml-text.ts';
import { attempt } from '../../../base/errors.ts';
import { emulatedVersionIn } from '../../../base/flags/emulated-version-flag.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import { findKubernetesVersion, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { sameJson } from '../../../base/same-json.ts';
import { configMaps } from '../../../client/resources.ts';
import { versionOf } from '../../config/cluster-version.ts';
import { kubeadmPaths } from '../../config/constants.ts';
import { manifestFile } from '../../control-plane/static-pods.ts';
import { copyOf } from '../../node/generated-files.ts';
import type { UpgradeContext } from '../upgrade-context.ts';
import type { Migration } from './migration.ts';

const apiKey = String.raw`\b(?:api/(?:all|ga|beta|alpha)|v\d+(?:(?:alpha|beta)\d+)?(?:/[a-z]+)?)`;
const formerTrueValue = new RegExp(String.raw`(${apiKey} *= *)(?:y|yes|on|enabled?)(?![^\s,"'])`, 'gi');

/** Takes the value of --runtime-config, or a file that has that flag. */
export function withStrictRuntimeConfig(text: string): string {
  return text.replace(formerTrueValue, '$1true');
}

/** Removes the invalid gates and fields of a KubeletConfiguration or a KubeProxyConfiguration. */
export function withStrictFields(fields: JsonObject, version: KubernetesVersion, kind = fields['kind']): JsonObject {
  const errors = kind === 'KubeProxyConfiguration' ? new Map() : limitErrors(fields);
  const valid = Object.fromEntries(Object.entries(fields).filter(([name]) => !errors.has(name)));
  const { featureGates } = fields;
  if (!isJsonObject(featureGates)) return valid;
  const isValidGate = ([name, isOn]: [string, unknown]): boolean =>
    attempt(() => readFeatures(new Map([[name, String(isOn)]]), version)) !== undefined;
  return { ...valid, featureGates: Object.fromEntries(Object.entries(featureGates).filter(isValidGate)) };
}

/** A valid file keeps its comments and its layout. */
function withStrictDocument(text: string, version: KubernetesVersion): string {
  const fields = attempt(() => readYaml(text));
  if (!isJsonObject(fields)) return text;
  const strict = withStrictFields(fields, version);
  return sameJson(strict, fields) ? text : yamlText(strict);
}

/** The files of a node, whether it runs or not. `edit` skips a file that does not exist. */
export interface EditedFiles {
  read(file: string): Promise<string | undefined>;
  edit(file: string, change: (text: string) => string): Promise<void>;
}

export async function rewriteLenientFiles({ read, edit }: EditedFiles): Promise<void> {
  const ofFile = findKubernetesVersion((await read(kubeadmPaths.kubeletVersion))?.trim() ?? '');
  const version = ofFile ?? emulatedVersionIn((await read(kubeadmPaths.kubeletFlags)) ?? '');
  const withCopy = (file: string): readonly string[] => [file, copyOf(file)];
  for (const file of withCopy(manifestFile('kube-apiserver'))) await edit(file, withStrictRuntimeConfig);
  for (const file of withCopy(kubeadmPaths.kubeletConfig))
    await edit(file, (text) => withStrictDocument(text, version));
}

async function rewriteProxyConfig({ session }: UpgradeContext): Promise<void> {
  const key = { namespace: 'kube-system', name: 'kube-proxy' };
  const stored = await session.find(configMaps, key);
  const text = stored?.data?.['config.conf'];
  if (text === undefined) return;
  const strict = withStrictDocument(text, versionOf(await session.clusterConfiguration()));
  if (strict === text) return;
  const metadata = { ...key, labels: stored?.metadata.labels };
  await session.apply([
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { ...stored?.data, 'config.conf': strict } },
  ]);
}

export const lenientValues: Migration = {
  configuration(cluster) {
    const extraArgs = cluster.apiServer.extraArgs?.map((arg) =>
      arg.name === 'runtime-config' ? { ...arg, value: withStrictRuntimeConfig(arg.value ?? '') } : arg,
    );
    return extraArgs === undefined ? cluster : { ...cluster, apiServer: { ...cluster.apiServer, extraArgs } };
  },
  kubelet: withStrictFields,
  async run(context) {
    const { files } = context;
    await rewriteLenientFiles({
      read: (file) => files.readIfExists(file),
      async edit(file, change) {
        const text = await files.readIfExists(file);
        if (text !== undefined && change(text) !== text) await files.write(file, change(text));
      },
    });
    if (context.isControlPlane) await rewriteProxyConfig(context);
  },
};
