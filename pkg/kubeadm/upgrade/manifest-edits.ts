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
import { containersOf, isComponentContainer, mapContainers, wordsOf } from './manifest-parts.ts';
import { mergeEdits } from './merge-edits.ts';
import { migrateManifest } from './migrations/migrations.ts';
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

/** A manifest that was restored from a backup, or that another release has written since, is no edit of the copy. */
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

const flagName = (word: string): string => word.replace(/=.*/s, '');

function withKeyedFlags(pod: JsonObject): JsonObject {
  return mapContainers(pod, (container) => ({ ...container, command: keyedFlags(wordsOf(container)) }));
}

/** Groups a command's words by flag, so that each flag is merged separately. The key `program` holds the first words. */
function keyedFlags(words: readonly string[]): JsonObject {
  const flags: Record<string, string[]> = {};
  let key = 'program';
  for (const word of words) {
    if (word.startsWith('--')) key = flagName(word);
    flags[key] = [...(flags[key] ?? []), word];
  }
  return flags;
}

/** The inverse of `keyedFlags`. */
function commandOf(keyed: JsonObject): string[] | undefined {
  const words = Object.values(keyed).flat();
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

/** Without kubeadm's copy, this removes what differs between releases, so that the other differences are the user's. */
function withoutReleaseFields(pod: JsonObject): JsonObject {
  return mapContainers(migrateManifest(pod), (container) => {
    if (!isComponentContainer(container)) return container;
    const { image: _image, livenessProbe: _live, readinessProbe: _ready, startupProbe: _start, ...others } = container;
    return others;
  });
}
