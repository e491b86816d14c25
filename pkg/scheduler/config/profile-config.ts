import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import { extensionPoints, isOn, type PluginChanges, type PluginSet } from '../plugins/choose-plugins.ts';
import { defaultPlugins } from '../plugins/registry.ts';
import { defaultScheduler } from '../framework/profile.ts';
import type { ProfileSettings } from '../scheduler-parts.ts';
import { configError, percentage, unsupported } from './config-error.ts';
import { pluginArguments } from './plugin-arguments.ts';

const preemption = 'DefaultPreemption';
/** These plugins bind the claims of pods and cannot be disabled. */
const binding = ['VolumeBinding', 'DynamicResources'];
/** Queue sorting, binding and deferred resizes are built in rather than plugins, and are always enabled. */
const always = ['PrioritySort', 'DefaultBinder', 'DeferredPodScheduling'];
const names = new Set([...defaultPlugins.map(({ plugin }) => plugin.name), ...binding, ...always, preemption]);

/** Reads the profiles of a KubeSchedulerConfiguration. Returns the default profile if there are none. */
export function readProfiles(value: JsonValue | undefined, general: number | undefined): readonly ProfileSettings[] {
  const rows = jsonObjects(value);
  if (rows.length === 0)
    return [
      { schedulerName: defaultScheduler, ...(general === undefined ? {} : { percentageOfNodesToScore: general }) },
    ];
  const profiles = rows.map((row, i) => readProfile(row, `profiles[${i}]`, general, rows.length === 1));
  for (const [i, { schedulerName }] of profiles.entries())
    if (profiles.findIndex((other) => other.schedulerName === schedulerName) < i)
      throw configError(`profiles[${i}].schedulerName`, `Duplicate value: ${JSON.stringify(schedulerName)}`);
  return profiles;
}

function readProfile(row: JsonObject, path: string, general: number | undefined, alone: boolean): ProfileSettings {
  const {
    schedulerName,
    percentageOfNodesToScore,
    percentageOfPlacementsToScore: _,
    plugins,
    pluginConfig,
    ...others
  } = row;
  for (const [key, given] of Object.entries(others)) throw unsupported(`${path}.${key}`, given);
  if (typeof schedulerName !== 'string' && !alone) throw configError(`${path}.schedulerName`, 'Required value');
  // A profile's own percentage takes precedence.
  const share = percentage(percentageOfNodesToScore) ?? general;
  return {
    schedulerName: typeof schedulerName === 'string' ? schedulerName : defaultScheduler,
    ...(share === undefined ? {} : { percentageOfNodesToScore: share }),
    ...readPlugins(plugins, `${path}.plugins`),
    ...pluginArguments(pluginConfig, `${path}.pluginConfig`),
  };
}

function readPlugins(value: JsonValue | undefined, path: string): Pick<ProfileSettings, 'plugins' | 'preempts'> {
  if (!isJsonObject(value)) return {};
  const sets = Object.fromEntries(
    Object.entries(value).map(([point, set]) => [point, readSet(set, `${path}.${point}`)]),
  );
  const { postFilter: _, ...rest } = sets;
  for (const [point, { enabled, disabled }] of Object.entries(rest))
    if (point !== 'multiPoint' && !extensionPoints.includes(point as 'filter') && enabled.length + disabled.length > 0)
      throw configError(
        `${path}.${point}`,
        `plugins can be configured only for ${['multiPoint', ...extensionPoints, 'postFilter'].join(', ')}`,
      );
  const plugins: PluginChanges = rest;
  rejectIncomplete(plugins, path);
  return { plugins, ...(isOn(sets, 'postFilter', preemption) ? {} : { preempts: false }) };
}

function readSet(value: JsonValue | undefined, path: string): PluginSet {
  const rows = (field: string): readonly { readonly name: string; readonly weight?: number }[] =>
    jsonObjects(isJsonObject(value) ? value[field] : undefined).map(({ name, weight, ...others }, i) => {
      if (typeof name !== 'string' || Object.keys(others).length > 0)
        throw configError(`${path}.${field}[${i}]`, 'a plugin can have only a name and a weight');
      return { name, ...(typeof weight === 'number' ? { weight } : {}) };
    });
  const enabled = rows('enabled');
  const unknown = enabled.findIndex(({ name }) => !names.has(name));
  if (unknown >= 0)
    throw configError(`${path}.enabled[${unknown}]`, `plugin "${enabled[unknown]?.name}" does not exist`);
  return { enabled, disabled: rows('disabled') };
}

/** Rejects profiles that enable an extension point of a plugin without the one that it depends on. */
function rejectIncomplete(changes: PluginChanges, path: string): void {
  for (const name of binding)
    if (!isOn(changes, 'filter', name) || !isOn(changes, 'preFilter', name))
      throw configError(path, `${name} cannot be disabled: no other plugin binds the claims of pods`);
  for (const { plugin } of defaultPlugins)
    for (const [before, point] of [
      ['preFilter', 'filter'],
      ['preScore', 'score'],
    ] as const)
      if (plugin[before] !== undefined && plugin[point] !== undefined)
        if (!isOn(changes, before, plugin.name) && isOn(changes, point, plugin.name))
          throw configError(path, `${plugin.name} needs ${before} for ${point}: disable that too`);
}
