import type { Plugin, WeightedPlugin } from '../framework/framework.ts';

/** The extension points that plugins can be turned off and on at. */
export const extensionPoints = ['preEnqueue', 'preFilter', 'filter', 'preScore', 'score'] as const;
type Point = (typeof extensionPoints)[number];
/** `postFilter` has preemption alone, which is no plugin here. */
type Choice = Point | 'postFilter';

export interface PluginSet {
  readonly enabled: readonly { readonly name: string; readonly weight?: number }[];
  /** `*` stands for all that are not enabled in the same set. */
  readonly disabled: readonly { readonly name: string }[];
}

/** What a profile of a KubeSchedulerConfiguration says about plugins: at all extension points, and at single ones. */
export type PluginChanges = Readonly<Partial<Record<'multiPoint' | Choice, PluginSet>>>;

/** Whether the set turns the plugin on or off; undefined if it does not name it. */
function verdict(set: PluginSet | undefined, plugin: string): boolean | undefined {
  if (set?.enabled.some(({ name }) => name === plugin) === true) return true;
  return set?.disabled.some(({ name }) => name === plugin || name === '*') === true ? false : undefined;
}

/** Whether a plugin runs at an extension point. The settings of that point go before those of all. */
export function isOn(changes: PluginChanges, point: Choice, plugin: string): boolean {
  return verdict(changes[point], plugin) ?? verdict(changes.multiPoint, plugin) ?? true;
}

/** Returns the plugins of a profile, each with the extension points that are left of it. */
export function choosePlugins(all: readonly WeightedPlugin[], changes: PluginChanges): readonly WeightedPlugin[] {
  return all.flatMap(({ plugin, weight }) => {
    const own = extensionPoints.filter((point) => plugin[point] !== undefined);
    const off = own.filter((point) => !isOn(changes, point, plugin.name));
    if (off.length === own.length) return [];
    const chosen = [changes.score, changes.multiPoint]
      .flatMap((set) => set?.enabled ?? [])
      .find(({ name }) => name === plugin.name);
    return [{ plugin: off.length === 0 ? plugin : without(plugin, off), weight: weightOf(chosen, weight) }];
  });
}

/** Zero, given by name, stands for one. */
function weightOf(chosen: { readonly weight?: number } | undefined, usual: number): number {
  if (chosen === undefined || usual === 0) return usual;
  return chosen.weight === undefined || chosen.weight === 0 ? 1 : chosen.weight;
}

function without(plugin: Plugin, points: readonly Point[]): Plugin {
  return Object.fromEntries(Object.entries(plugin).filter(([key]) => !points.includes(key as Point))) as Plugin;
}
