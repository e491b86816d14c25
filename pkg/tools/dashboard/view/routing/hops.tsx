import type { ComponentChildren } from 'preact';
import type { Backend } from '../../routing/backends.ts';
import { ruleText } from '../../routing/kernel-rules.ts';
import type { PolicyVerdict } from '../../routing/policies.ts';
import type { Route } from '../../routing/route.ts';
import { leaves, noDestination } from '../../routing/messages.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';

/** The maximum number of rules to show. A Service may have thousands of endpoints. */
const backendsMax = 12;

export type PodOfService = Workload['pods'][number];

interface HopCardProps {
  readonly store: Store;
  readonly index: number;
  readonly title: Text;
  readonly text: Text | undefined;
  readonly raw: string;
  readonly children?: ComponentChildren;
}

function HopCard({ store, index, title, text, raw, children }: HopCardProps) {
  return (
    <section class="hop-card" style={{ '--n': String(index) }}>
      <h2>{store.t(title)}</h2>
      <p>{text && richText(store.t(text))}</p>
      {children}
      {raw !== '' && <code class="raw">{raw}</code>}
    </section>
  );
}

interface BackendsProps {
  readonly store: Store;
  readonly backends: readonly Backend[];
  readonly picked: number;
  readonly pick: (backend: Backend) => void;
}

function Backends({ store, backends, picked, pick }: BackendsProps) {
  // Keep the picked endpoint in the visible range.
  const first = Math.max(0, Math.min(picked - backendsMax + 2, backends.length - backendsMax));
  const shown = backends.slice(first, first + backendsMax);
  const hidden = backends.length - shown.length;
  const rest: Text = backends.length === 1 ? { en: 'all', ko: '모두' } : { en: 'the rest', ko: '나머지' };
  return (
    <ol class="backends">
      {shown.map((backend, i) => {
        const { address, port, probability, choice } = backend;
        const index = first + i;
        const style = index === picked ? 'picked' : index < picked ? 'passed' : '';
        return (
          <li key={`${address}:${port}`} class={style}>
            <button title={choice && ruleText(choice)} aria-pressed={index === picked} onClick={() => pick(backend)}>
              <span>{probability === undefined ? store.t(rest) : `${Math.round(probability * 100)} %`}</span>
              <i>
                <u style={{ width: `${(probability ?? 1) * 100}%` }} />
              </i>
              <b>{address}</b>
            </button>
          </li>
        );
      })}
      {hidden > 0 && <li class="more">{store.t({ en: `and ${hidden} more rules`, ko: `외 규칙 ${hidden}개` })}</li>}
    </ol>
  );
}

interface HopsProps extends BackendsProps {
  readonly route: Route;
  readonly pod: PodOfService | undefined;
  /** The node on which the rules are evaluated. */
  readonly from: string;
  readonly verdict: PolicyVerdict | undefined;
}

/** Shows the four stages of a request: DNS, Service address, load balancing and pod. */
export function Hops({ store, route, pod, from, verdict, ...balancing }: HopsProps) {
  const to = route.backends[balancing.picked];
  const arrival = to === undefined ? noDestination : leaves(to.rewrite !== undefined, from, pod?.nodeName ?? '');
  const isBlocked = verdict?.blockedAt !== undefined;
  return (
    <>
      <HopCard
        store={store}
        index={1}
        title={{ en: 'DNS', ko: 'DNS' }}
        {...route.name}
        {...(verdict?.blockedAt === 'dns' && { text: verdict.text })}
      />
      <HopCard store={store} index={2} title={{ en: 'Service address', ko: '서비스 주소' }} {...route.address} />
      <HopCard store={store} index={3} title={{ en: 'Load balancing', ko: '로드 밸런싱' }} {...route.balancing}>
        <Backends store={store} {...balancing} />
      </HopCard>
      <HopCard
        store={store}
        index={4}
        title={{ en: 'Pod', ko: '파드' }}
        text={isBlocked ? verdict.text : arrival}
        raw={to?.rewrite ? ruleText(to.rewrite) : ''}
      >
        {to && !isBlocked && (
          <div class="arrived">
            {pod && <span class={`pod ${pod.state}`}>{pod.version}</span>}
            <div>
              <b>{pod?.name ?? to.address}</b>
              <small>
                {to.address}:{to.port}
              </small>
            </div>
          </div>
        )}
      </HopCard>
    </>
  );
}
