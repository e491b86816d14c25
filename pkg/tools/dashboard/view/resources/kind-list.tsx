import { useState } from 'preact/hooks';
import type { Resource } from '../../../../client/resource.ts';
import { resourceName } from '../../../history/change.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';

/** The most used built-in resources, by category. */
const categories: readonly (readonly [Text, string])[] = [
  [
    { en: 'Workloads', ko: '워크로드' },
    'pods deployments.apps statefulsets.apps daemonsets.apps replicasets.apps jobs.batch cronjobs.batch',
  ],
  [
    { en: 'Network', ko: '네트워크' },
    'services endpointslices.discovery.k8s.io ingresses.networking.k8s.io networkpolicies.networking.k8s.io',
  ],
  [
    { en: 'Configuration', ko: '구성' },
    'configmaps secrets horizontalpodautoscalers.autoscaling resourcequotas poddisruptionbudgets.policy',
  ],
  [{ en: 'Storage', ko: '스토리지' }, 'persistentvolumeclaims persistentvolumes storageclasses.storage.k8s.io'],
  [{ en: 'Cluster', ko: '클러스터' }, 'nodes namespaces events serviceaccounts'],
];

/** Groups resources by category, and the remaining ones by API group. Custom groups come before built-in ones. */
function groupResources(store: Store, resources: readonly Resource[]): readonly (readonly [string, Resource[]])[] {
  const remaining = new Map(resources.map((resource) => [resourceName(resource), resource]));
  const groups = categories.map(([title, names]): [string, Resource[]] => [
    store.t(title),
    names.split(' ').flatMap((name) => {
      const resource = remaining.get(name);
      remaining.delete(name);
      return resource ?? [];
    }),
  ]);
  const rank = (group: string): string => `${group.includes('.') && !group.endsWith('.k8s.io') ? 0 : 1} ${group}`;
  const apiGroups = [...new Set(Array.from(remaining.values(), ({ group }) => group))];
  for (const group of apiGroups.sort((a, b) => rank(a).localeCompare(rank(b))))
    groups.push([group || 'core', [...remaining.values()].filter((resource) => resource.group === group)]);
  return groups.filter(([, members]) => members.length > 0);
}

interface KindListProps {
  readonly store: Store;
  readonly resources: readonly Resource[];
  readonly selected: string;
}

/** Selects a kind from a list, or on a narrow screen from a drop-down. */
export function KindList({ store, resources, selected }: KindListProps) {
  const [filter, setFilter] = useState('');
  const matching = resources.filter((one) => `${one.kind} ${resourceName(one)}`.toLowerCase().includes(filter));
  const label = store.t({ en: 'Kind', ko: '종류' });
  const filterLabel = store.t({ en: 'Filter kinds', ko: '종류 필터' });
  const select = (resource: string): void => store.update({ resource, filter: '' });
  return (
    <>
      <nav class="kinds" aria-label={label}>
        <input
          type="search"
          aria-label={filterLabel}
          placeholder={filterLabel}
          onInput={({ currentTarget }) => setFilter(currentTarget.value.trim().toLowerCase())}
        />
        {groupResources(store, matching).map(([title, members]) => (
          <div key={title}>
            <h3 title={title}>{title}</h3>
            {members.map((resource) => {
              const name = resourceName(resource);
              return (
                <button
                  key={name}
                  title={name}
                  aria-current={name === selected || undefined}
                  onClick={() => select(name)}
                >
                  {resource.kind}
                </button>
              );
            })}
          </div>
        ))}
      </nav>
      <select
        class="kind-select"
        aria-label={label}
        value={selected}
        onChange={({ currentTarget }) => select(currentTarget.value)}
      >
        {groupResources(store, resources).map(([title, members]) => (
          <optgroup key={title} label={title}>
            {members.map((resource) => (
              <option key={resourceName(resource)} value={resourceName(resource)}>
                {resource.kind}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
    </>
  );
}
