/** Carries a user's edits of a static pod's manifest over to the manifest of an upgrade. */
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { attempt } from '../../base/errors.ts';
import { isJsonObject, objectOrEmpty, type JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import type { Arg, ClusterConfiguration } from '../config/kinds.ts';
import type { EtcdPlan } from '../control-plane/etcd-plan.ts';
import { renderManifest } from '../control-plane/manifests.ts';
import { manifestFile, type Component } from '../control-plane/static-pods.ts';
import { readGenerated } from '../node/generated-files.ts';
import { mergeEdits } from './merge-edits.ts';
import type { UpgradeContext } from './upgrade-context.ts';

export interface UpgradedManifest {
  /** The manifest on the node. */
  readonly before: string | undefined;
  /** The new manifest without edits. */
  readonly generated: string;
  /** The new manifest with the user's edits. */
  readonly after: string;
  readonly isChanged: boolean;
}

/** Returns undefined if the component has no static pod on this node. */
export async function upgradedManifest(
  component: Component,
  etcd: EtcdPlan | undefined,
  context: UpgradeContext,
): Promise<UpgradedManifest | undefined> {
  const { node, files, warn } = context;
  const generated = await renderManifest(component, node, etcd, context);
  if (generated === undefined) return undefined;
  const file = manifestFile(component);
  const before = await files.readIfExists(file);
  const edited = attempt(() => readYaml(before ?? ''));
  if (!isJsonObject(edited) || containersOf(edited).length === 0) {
    if (before !== undefined)
      warn(`[upgrade/staticpods] WARNING: ${file} is not a valid Pod, so its edits are not kept`);
    return { before, generated, after: generated, isChanged: true };
  }
  const next = readYaml(generated) as JsonObject;
  const written = await readGenerated(files, file);
  const merged =
    written === undefined || isOfOtherRelease(edited, written)
      ? mergePods(withoutFlags(next, extraArgsOf(component, node.cluster)), withoutReleaseFields(edited), next, true)
      : mergePods(written, edited, next, false);
  // The order of flags and volumes is no reason to restart a component.
  const isChanged = jsonText(merged) !== jsonText(mergePods(merged, edited, merged, false));
  return { before, generated, after: yamlText(merged), isChanged };
}

/** A manifest that was restored from a backup, or that 2.2.0 wrote after a downgrade, is no edit of the copy. */
function isOfOtherRelease(edited: JsonObject, written: JsonObject): boolean {
  const imageOf = (pod: JsonObject): string => String(containersOf(pod)[0]?.['image']);
  return imageOf(edited).includes('/coxswain:') && imageOf(edited) !== imageOf(written);
}

function mergePods(written: JsonObject, edited: JsonObject, next: JsonObject, isEstimate: boolean): JsonObject {
  const versions = { written: withKeyedFlags(written), edited: withKeyedFlags(edited), next: withKeyedFlags(next) };
  return mapContainers(objectOrEmpty(mergeEdits(versions, { isEstimate })), (container) => ({
    ...container,
    command: commandOf(objectOrEmpty(container['command'])),
  }));
}

function containersOf(pod: JsonObject): readonly JsonObject[] {
  const containers = objectOrEmpty(pod['spec'])['containers'];
  return Array.isArray(containers) ? containers.map(objectOrEmpty) : [];
}

function mapContainers(pod: JsonObject, change: (container: JsonObject) => JsonObject): JsonObject {
  return { ...pod, spec: { ...objectOrEmpty(pod['spec']), containers: containersOf(pod).map(change) } };
}

function wordsOf({ command }: JsonObject): readonly string[] {
  return Array.isArray(command) ? command.map(String) : [];
}

const flagName = (word: string): string => word.replace(/=.*/s, '');

function withKeyedFlags(pod: JsonObject): JsonObject {
  return mapContainers(pod, (container) => ({ ...container, command: keyedFlags(wordsOf(container)) }));
}

/**
 * Groups a command's words by flag, so that each flag is merged separately. The outer key is the position of the
 * component, because an all-in-one command runs several, separated by `--`. The key `program` holds the first words.
 */
function keyedFlags(words: readonly string[]): JsonObject {
  const programs: Record<string, string[]>[] = [{}];
  let key = 'program';
  for (const word of words) {
    if (word === '--') {
      programs.push({});
      key = 'program';
    } else if (word.startsWith('--')) {
      key = flagName(word);
    }
    const flags = programs.at(-1) ?? {};
    flags[key] = [...(flags[key] ?? []), word];
  }
  return Object.fromEntries(programs.entries());
}

/** The inverse of `keyedFlags`. */
function commandOf(keyed: JsonObject): string[] | undefined {
  const words = Object.values(keyed).flatMap((flags) => Object.values(objectOrEmpty(flags)).flat());
  return words.length === 0 ? undefined : words.map(String);
}

function extraArgsOf(component: Component, cluster: ClusterConfiguration): readonly Arg[] {
  const settings = {
    etcd: cluster.etcd.local,
    'kube-apiserver': cluster.apiServer,
    'kube-controller-manager': cluster.controllerManager,
    'kube-scheduler': cluster.scheduler,
  };
  return settings[component]?.extraArgs ?? [];
}

function withoutFlags(pod: JsonObject, args: readonly Arg[]): JsonObject {
  const names = new Set(args.map(({ name }) => `--${name}`));
  return mapContainers(pod, (container) => ({
    ...container,
    command: wordsOf(container).filter((word) => !names.has(flagName(word))),
  }));
}

/** The flags that 2.2.0 and earlier releases wrote, and that an upgrade may change or remove. */
const releaseFlags = [
  /^--emulated-version=/,
  /^--initial-cluster-state=/,
  /^--restored-bump-revision=/,
  /^--election-timeout=(1500|3000)$/,
  /^--heartbeat-interval=(300|600)$/,
];

/** 2.3.0 and earlier releases made the system pods of a node share one containerd shim. */
function withoutShimGroup(pod: JsonObject): JsonObject {
  const { annotations, ...metadata } = objectOrEmpty(pod['metadata']);
  const { 'io.containerd.runc.v2.group': _group, ...others } = objectOrEmpty(annotations);
  return { ...pod, metadata: Object.keys(others).length === 0 ? metadata : { ...metadata, annotations: others } };
}

/**
 * 2.2.0 and earlier releases kept no copy of what they wrote. This removes what differs between releases from their
 * manifests, so that the remaining differences are the user's.
 */
function withoutReleaseFields(pod: JsonObject): JsonObject {
  return mapContainers(withoutShimGroup(pod), (container) => {
    const [launcher, ...rest] = wordsOf(container);
    const isComponent = /^(etcd|etcd-\d+|kube-apiserver|kube-controller-manager|kube-scheduler)$/;
    if (!isComponent.test(String(container['name']))) return container;
    const { image: _image, livenessProbe: _live, readinessProbe: _ready, startupProbe: _start, ...others } = container;
    const words = launcher === 'coxswain' && rest[0] !== 'all-in-one' ? rest : wordsOf(container);
    const mounts = Array.isArray(others['volumeMounts']) ? others['volumeMounts'].map(objectOrEmpty) : [];
    return {
      ...others,
      command: words.filter((word) => !releaseFlags.some((flag) => flag.test(word))),
      volumeMounts: mounts.filter(({ name }) => name !== 'etcd-certs'),
    };
  });
}
