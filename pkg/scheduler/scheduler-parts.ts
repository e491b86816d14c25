import type { Features } from '../api/features/features.ts';
import type { Runnable } from '../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { Informer } from '../client/informer.ts';
import { namespaces, nodes, podDisruptionBudgets, pods, services } from '../client/resources.ts';
import type { Pod, Service } from '../generated/types/core-v1.ts';
import { ClaimBinder, type DeviceInformers, claimInformers } from './plugins/devices/claim-binder.ts';
import { defaultPlugins, pluginsOf, type PluginSettings, withDevicePlugin } from './plugins/registry.ts';
import { PodEvents } from './framework/pod-events.ts';
import { defaultScheduler, type Profile, schedulerOf } from './framework/profile.ts';
import { Scheduler, type SchedulerInformers, type SchedulerOptions } from './scheduler.ts';
import { TrimmedObjects } from './trimmed-objects.ts';
import { volumeInformers } from './volume-binder.ts';

export interface SchedulerParts {
  readonly scheduler: Scheduler;
  /** Must run together with the scheduler. */
  readonly informers: readonly Runnable[];
}

/** Trims a Service to its selector. */
function selectorOf({ apiVersion, kind, metadata, spec }: Service): Service {
  const { annotations: _, labels: __, managedFields: ___, ...identity } = metadata;
  const { selector } = spec ?? {};
  return { apiVersion, kind, metadata: identity, spec: selector === undefined ? {} : { selector }, status: {} };
}

export function schedulerInformers(
  client: ApiClient,
  deps: ClientDependencies,
  features: Features,
): SchedulerInformers & DeviceInformers {
  const trimmed = new TrimmedObjects();
  const unfinished = { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' };
  return {
    pods: new Informer(client, pods, { ...unfinished, transform: trimmed.pod }, deps),
    nodes: new Informer(client, nodes, { transform: trimmed.node }, deps),
    namespaces: new Informer(client, namespaces, {}, deps),
    budgets: new Informer(client, podDisruptionBudgets, {}, deps),
    services: new Informer(client, services, { transform: selectorOf }, deps),
    ...volumeInformers(client, deps),
    ...claimInformers(client, deps, features),
  };
}

/** A configured profile, as differences from the default profile. */
export type ProfileSettings = Omit<Profile, 'plugins'> & PluginSettings;

export interface BuildOptions extends Pick<SchedulerOptions, 'backoffMs' | 'unschedulableMaxMs'> {
  readonly profiles?: readonly ProfileSettings[];
  /** The Kubernetes version and the feature gates. */
  readonly features: Features;
}

/** Builds the plugins of each profile. `claims` provides the DynamicResources plugin. */
export function buildProfiles(
  profiles: readonly ProfileSettings[] | undefined,
  claims: Pick<ClaimBinder, 'plugin' | 'classOf'>,
  features: Features,
): readonly Profile[] {
  const all = withDevicePlugin(defaultPlugins, claims.plugin);
  const settings = profiles ?? [{ schedulerName: defaultScheduler }];
  const isClaimable = (resource: string): boolean => claims.classOf(resource) !== undefined;
  return settings.map((profile) => ({ ...profile, plugins: pluginsOf(all, { ...profile, isClaimable }, features) }));
}

/** Returns the device preparation timeout of a pod's profile. */
export function devicesMaxMs(profiles: readonly ProfileSettings[] = []): (pod: Pod) => number | undefined {
  const limits = new Map(profiles.map((profile) => [profile.schedulerName, profile.devicesMaxMs]));
  return (pod) => limits.get(schedulerOf(pod));
}

/** Builds a scheduler with its informers, by default with the default profile. `host` appears in its Events. */
export function buildScheduler(
  client: ApiClient,
  host: string,
  deps: ClientDependencies,
  { profiles, features, backoffMs, unschedulableMaxMs }: BuildOptions,
): SchedulerParts {
  const informers = schedulerInformers(client, deps, features);
  const events = new PodEvents(client, host, deps);
  const claims = new ClaimBinder(informers, {
    ...deps,
    client,
    events,
    features,
    devicesMaxMs: devicesMaxMs(profiles),
  });
  const scheduler = new Scheduler(
    {
      profiles: buildProfiles(profiles, claims, features),
      features,
      unschedulableMaxMs,
      ...(backoffMs === undefined ? {} : { backoffMs }),
    },
    { ...deps, client, informers, claims, events },
  );
  return { scheduler, informers: Object.values(informers) };
}
