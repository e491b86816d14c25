import type { Resource } from '../../../client/resource.ts';
import { resourceName } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import type { BrowserTransport } from '../source/browser-transport.ts';
import { listableResources } from '../source/discovery.ts';
import type { Store } from './store.ts';
import { useRequest } from './use-request.ts';

/** How soon a new CRD appears. */
const refreshMs = 15_000;

/** The last discovery result, so that a view does not start empty each time it opens. */
const cache = new WeakMap<BrowserTransport, readonly Resource[]>();

export const isWatched = (name: string): boolean => watchedResources.some((one) => resourceName(one) === name);

/** Adds the watched resources, which discovery omits while their API group is unavailable. */
function withWatched(discovered: readonly Resource[]): readonly Resource[] {
  const names = new Set(discovered.map(resourceName));
  return [...discovered, ...watchedResources.filter((resource) => !names.has(resourceName(resource)))];
}

export interface Resources {
  /** The watched resources until discovery has finished, and in a recording. */
  readonly all: readonly Resource[];
  readonly isLoading: boolean;
  readonly error: Error | undefined;
}

/** Returns the resources that the cluster serves. */
export function useResources({ source: { transport } }: Store): Resources {
  const { value, error } = useRequest('', transport && ((signal) => listableResources(transport, signal)), refreshMs);
  if (transport !== undefined && value !== undefined) cache.set(transport, withWatched(value));
  const all = (transport && cache.get(transport)) ?? watchedResources;
  return { all, isLoading: transport !== undefined && value === undefined && error === undefined, error };
}
