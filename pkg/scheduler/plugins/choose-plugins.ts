import type { Plugin, WeightedPlugin } from '../framework/framework.ts';

/** The extension points at which plugins can be enabled and disabled. */
export const extensionPoints = ['preEnqueue', 'preFilter', 'filter', 'preScore', 'score'] as const;
type Point = (typeof extensionPoints)[number];
/** `postFilter` controls only preemption, which is built in rather than a plugin. */
type Choice = Point | 'postFilter';

export interface PluginSet {
  readonly enabled: readonly { readonly name: string; readonly weight?: number }[];
  /** `*` disables all plugins that this set does not enable. */
  readonly disabled: readonly { readonly name: string }[];
}

/** The plugin settings of a KubeSchedulerConfiguration profile: multiPoint and individual extension points. */
export type PluginChanges = Readonly<Partial<Record<'multiPoint' | Choice, PluginSet>>>;

/** Whether the set enables or disables the plugin; undefined if it does not mention it. */
function verdict(set: PluginSet | undefined, plugin: string): boolean | undefined {
  if (set?.enabled.some(({ name }) => name === plugin) === true) return true;
  return set?.disabled.some(({ name }) => name === plugin || name === '*') === true ? false : undefined;
}

/** Whether a plugin runs at an extension point. The point's own settings override multiPoint. */
export function isOn(changes: PluginChanges, point: Choice, plugin: string): boolean {
  return verdict(changes[point], plugin) ?? verdict(changes.multiPoint, plugin) ?? true;
}

/** Returns the plugins of a profile, each with its enabled extension points. */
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

/** An explicitly enabled plugin with weight 0 gets weight 1. */
function weightOf(chosen: { readonly weight?: number } | undefined, usual: number): number {
  if (chosen === undefined || usual === 0) return usual;
  return chosen.weight === undefined || chosen.weight === 0 ? 1 : chosen.weight;
}

function without(plugin: Plugin, points: readonly Point[]): Plugin {
  return Object.fromEntries(Object.entries(plugin).filter(([key]) => !points.includes(key as Point))) as Plugin;
}
