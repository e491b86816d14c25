import { featuresOfVersion } from '../../../../pkg/api/features/features-of-version.ts';
import type { ApiClient } from '../../../../pkg/client/api-client.ts';
import { ClientError } from '../../../../pkg/client/client-error.ts';
import { proposalOf } from '../../../../pkg/controller/podautoscaler/metrics.ts';
import { PodAutoscaler } from '../../../../pkg/controller/podautoscaler/pod-autoscaler-controller.ts';
import {
  limitReplicas,
  withChange,
  withProposal,
  type ScalingHistory,
} from '../../../../pkg/controller/podautoscaler/scaling-rules.ts';
import { toleranceOf } from '../../../../pkg/controller/podautoscaler/tolerance.ts';
import type { Scale } from '../../../../pkg/generated/types/autoscaling-v1.ts';
import type { HorizontalPodAutoscaler, MetricSpec } from '../../../../pkg/generated/types/autoscaling-v2.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { ControllerHarness } from '../controller-harness.ts';
import { comparison, type Bench, type Parts } from '../comparison.ts';

/** The responses of the three metrics APIs. */
interface Metrics {
  readonly pods?: readonly object[];
  readonly custom?: readonly object[];
  readonly external?: readonly object[];
}

interface MetricQuestion {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly metrics: Metrics;
  readonly pods: readonly Pod[] | null;
  readonly specReplicas: number;
  readonly statusReplicas: number;
  readonly now: string;
}

interface MetricAnswer {
  readonly replicas?: number;
  readonly name?: string;
  readonly status?: object;
  readonly error?: string;
  readonly condition?: { readonly reason: string; readonly message: string };
}

interface LimitQuestion {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly steps: readonly { readonly now: string; readonly current: number; readonly proposed: number }[];
}

interface TurnQuestion {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly metrics: Metrics;
  readonly pods: readonly Pod[] | null;
  readonly scale: Scale;
  /** The selectors of other autoscalers in the namespace. */
  readonly otherAutoscalers: readonly string[] | null;
  readonly now: string;
}

interface TurnAnswer {
  readonly scaledTo: number | null;
  readonly events: readonly object[] | null;
  readonly status: HorizontalPodAutoscaler['status'] | null;
}

interface LoopQuestion {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly steps: readonly { readonly now: string; readonly replicas: number; readonly milliCpuEach: number }[];
}

const { signal } = new AbortController();

function serve(metrics: Metrics, path: string): object {
  if (path.startsWith('/apis/metrics.k8s.io/')) return { items: metrics.pods ?? [] };
  if (path === '/apis/custom.metrics.k8s.io')
    return { preferredVersion: { groupVersion: 'custom.metrics.k8s.io/v1beta2' } };
  if (path.startsWith('/apis/custom.metrics.k8s.io/') && path.includes('/pods/*/'))
    return { items: metrics.custom ?? [] };
  // The fake client of the recording returned its first item for any single-object query.
  if (path.startsWith('/apis/custom.metrics.k8s.io/') && metrics.custom?.length)
    return { items: metrics.custom.slice(0, 1) };
  if (path.startsWith('/apis/external.metrics.k8s.io/')) return { items: metrics.external ?? [] };
  if (path === '/api/v1') return { resources: [{ name: 'services', kind: 'Service' }] };
  if (path === '/apis/apps/v1') return { resources: [{ name: 'deployments', kind: 'Deployment' }] };
  throw new ClientError('notFound', 'the server could not find the metric', { status: 404, reason: 'NotFound' });
}

/** Upstream iterates over pods in any order and names the first in an error, so that pod is sorted first. */
function inOrderOf(answer: unknown, pods: readonly Pod[] | null): readonly Pod[] {
  const text = JSON.stringify(answer);
  const place = ({ metadata }: Pod): number => Number(!text.includes(`Pod ${metadata.name ?? ''}"`));
  return [...(pods ?? [])].sort((a, b) => place(a) - place(b));
}

/** Autoscalers that share pods are reported in any order. */
function sharersSorted(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value ?? null).replaceAll('[x/web x/other]', '[x/other x/web]'));
}

function typed(autoscaler: HorizontalPodAutoscaler): HorizontalPodAutoscaler {
  return { ...autoscaler, apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler' };
}

async function compareMetric(requested: MetricQuestion, out: MetricAnswer): Promise<Parts> {
  const { autoscaler, metrics, specReplicas, statusReplicas, now } = requested;
  const client = { raw: async (_: string, path: string) => serve(metrics, path) } as unknown as ApiClient;
  const proposal = await proposalOf(
    client,
    autoscaler.spec.metrics?.[0] as MetricSpec,
    {
      namespace: 'x',
      current: specReplicas,
      present: statusReplicas,
      selector: 'app=web',
      pods: inOrderOf(out, requested.pods),
      tolerance: toleranceOf(autoscaler.spec),
      nowMs: Date.parse(now),
      features: featuresOfVersion('1.36'),
    },
    signal,
  );
  if (proposal.kind === 'failed')
    return {
      replicas: [undefined, out.replicas],
      error: [proposal.message, out.error],
      condition: [
        [proposal.reason, `the HPA was unable to compute the replica count: ${proposal.cause}`],
        [out.condition?.reason, out.condition?.message],
      ],
    };
  return {
    replicas: [proposal.replicas, out.replicas],
    name: [proposal.name, out.name],
    status: [proposal.status, out.status],
    error: [undefined, out.error],
  };
}

function compareLimit(
  { autoscaler, steps }: LimitQuestion,
  out: readonly { readonly replicas: number; readonly conditions: readonly object[] }[],
): Parts {
  const [first] = steps;
  // A new autoscaler treats the first replica count that it sees as a recommendation.
  const found = { replicas: first?.current ?? 0, atMs: Date.parse(first?.now ?? '') };
  let history: ScalingHistory = { proposals: [found], changes: [] };
  const ours = steps.map(({ now, current, proposed }) => {
    const nowMs = Date.parse(now);
    const { replicas, stabilized, limited } = limitReplicas(autoscaler, current, proposed, history, nowMs);
    history = withProposal(autoscaler, history, proposed, nowMs);
    if (replicas !== current) history = withChange(autoscaler, history, replicas - current, nowMs);
    const conditions = [
      { type: 'AbleToScale', status: 'True', ...stabilized },
      { type: 'ScalingLimited', ...limited },
    ];
    return { replicas, conditions };
  });
  return { limits: [ours, out] };
}

async function compareTurn(requested: TurnQuestion, out: TurnAnswer): Promise<Parts> {
  const scaled: number[] = [];
  const play = new ControllerHarness(
    {
      objects: { pods: inOrderOf(out, requested.pods) },
      raw: (method, path, body) => {
        if (!path.endsWith('/scale')) return serve(requested.metrics, path);
        if (method === 'PUT') scaled.push((body as Scale).spec.replicas ?? 0);
        return requested.scale;
      },
    },
    requested.now,
  );
  const podAutoscaler = new PodAutoscaler(play.context());
  for (const selector of requested.otherAutoscalers ?? []) podAutoscaler.selectors.set('x/other', selector);
  await podAutoscaler.sync(typed(requested.autoscaler), signal);
  const [written] = play.updated as readonly HorizontalPodAutoscaler[];
  // The error is only logged, because the next sync runs anyway.
  return {
    scaledTo: [scaled[0], out.scaledTo],
    events: [play.events, sharersSorted(out.events)],
    status: [written?.status ?? requested.autoscaler.status, sharersSorted(out.status ?? requested.autoscaler.status)],
  };
}

async function compareLoop({ autoscaler, steps }: LoopQuestion, out: readonly number[]): Promise<Parts> {
  const [first] = steps;
  const startMs = Date.parse('2026-01-13T12:00:00Z');
  const readyPod = (at: number): object => ({
    metadata: { name: `web-${at}`, namespace: 'x', labels: { app: 'web' } },
    spec: { containers: [{ name: 'c', resources: { requests: { cpu: '100m' } } }] },
    status: {
      phase: 'Running',
      startTime: new Date(startMs).toISOString(),
      conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: new Date(startMs).toISOString() }],
    },
  });
  let step = first;
  let replicas = 0;
  const play = new ControllerHarness(
    {
      objects: {
        get pods() {
          return Array.from({ length: step?.replicas ?? 0 }, (_, at) => readyPod(at));
        },
      },
      raw: (method, path, body) => {
        const present = step?.replicas ?? 0;
        if (path.endsWith('/scale')) {
          if (method === 'PUT') replicas = (body as Scale).spec.replicas ?? 0;
          return { spec: { replicas: present }, status: { replicas: present, selector: 'app=web' } };
        }
        const usage = { cpu: `${step?.milliCpuEach ?? 0}m` };
        const pods = Array.from({ length: present }, (_, at) => ({
          metadata: { name: `web-${at}` },
          timestamp: step?.now,
          window: '15s',
          containers: [{ name: 'c', usage }],
        }));
        return serve({ pods }, path);
      },
    },
    first?.now ?? '',
  );
  const podAutoscaler = new PodAutoscaler(play.context());
  const ours: number[] = [];
  for (step of steps) {
    play.clock.advance(Date.parse(step.now) - play.clock.nowMs());
    replicas = step.replicas;
    await podAutoscaler.sync(typed(autoscaler), signal);
    ours.push(replicas);
  }
  return { replicas: [ours, out] };
}

export const comparisons: Bench['comparisons'] = {
  'hpa.metric': comparison(compareMetric),
  'hpa.limit': comparison(compareLimit),
  'hpa.turn': comparison(compareTurn),
  'hpa.loop': comparison(compareLoop),
};
