import type { ContainerStatus, Pod } from '../../../../generated/types/core-v1.ts';
import type { PodView } from '../../../diagnosis/model/pod-view.ts';
import { imagesIn } from '../../model/pod-marks.ts';
import { labels } from '../labels.ts';
import { ObjectLink } from '../object-link.tsx';
import { podStatus } from '../overview/pod-status.ts';
import type { Store } from '../store.ts';
import { Fields } from './fields.tsx';

const podsMax = 100;

const quantities = (amounts: Readonly<Record<string, string>> = {}): string =>
  Object.entries(amounts)
    .map((entry) => entry.join(' '))
    .join(', ');

function stateText(state: ContainerStatus['state']): string {
  if (state?.terminated !== undefined)
    return `${state.terminated.reason ?? 'Terminated'}, exit code ${state.terminated.exitCode}`;
  if (state?.waiting !== undefined)
    return [state.waiting.reason ?? 'Waiting', state.waiting.message].filter(Boolean).join(': ');
  return state?.running === undefined ? '' : 'Running';
}

export function Containers({ store, pod: { spec, status } }: { readonly store: Store; readonly pod: Pod }) {
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const init = spec.initContainers ?? [];
  return (
    <section>
      <h3>{store.t({ en: 'Containers', ko: '컨테이너' })}</h3>
      {[...init, ...spec.containers].map((container) => {
        const { name, image, ports = [], resources } = container;
        const current = statuses.find((one) => one.name === name);
        return (
          <div key={name} class="container">
            <b>{name}</b> {init.includes(container) && <small>init</small>}
            <Fields
              store={store}
              fields={[
                [{ en: 'Image', ko: '이미지' }, image],
                [{ en: 'State', ko: '상태' }, stateText(current?.state)],
                [{ en: 'Last state', ko: '이전 상태' }, stateText(current?.lastState)],
                [labels.ready, current && String(current.ready)],
                [{ en: 'Restarts', ko: '재시작' }, current && String(current.restartCount)],
                [
                  { en: 'Ports', ko: '포트' },
                  ports.map((port) => `${port.containerPort}/${port.protocol ?? 'TCP'}`).join(', '),
                ],
                [{ en: 'Requests', ko: '요청' }, quantities(resources?.requests)],
                [{ en: 'Limits', ko: '제한' }, quantities(resources?.limits)],
              ]}
            />
          </div>
        );
      })}
    </section>
  );
}

export interface ListedPod extends PodView {
  readonly isOutdated: boolean;
}

/** Lists pods, with those that are not ready first. */
export function PodList({ store, pods }: { readonly store: Store; readonly pods: readonly ListedPod[] }) {
  if (pods.length === 0) return null;
  const sorted = pods.toSorted((a, b) => Number(a.state === 'ready') - Number(b.state === 'ready'));
  const more = pods.length - podsMax;
  return (
    <section>
      <h3>
        {store.t({ en: 'Pods', ko: '파드' })} ({pods.length})
      </h3>
      <table class="plain-table">
        <tbody>
          {sorted.slice(0, podsMax).map((pod) => (
            <tr key={pod.id}>
              <td>
                <ObjectLink store={store} id={pod.id} />
                {pod.isOutdated && (
                  <small class="outdated">
                    {store.t(labels.outdated)}: {imagesIn(pod.pod.spec)}
                  </small>
                )}
              </td>
              <td class={pod.state === 'failing' ? 'bad' : undefined}>{podStatus(pod)}</td>
              <td>{pod.nodeName}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more > 0 && <p class="note">{store.t({ en: `and ${more} more`, ko: `외 ${more}개` })}</p>}
    </section>
  );
}
