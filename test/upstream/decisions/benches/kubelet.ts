import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { humanDuration } from '../../../../pkg/api/meta/time.ts';
import { VirtualClock } from '../../../../pkg/base/clock.ts';
import type {
  Container,
  ContainerStatus,
  Pod,
  PodCondition,
  ResourceFieldSelector,
  Service,
} from '../../../../pkg/generated/types/core-v1.ts';
import { readLog } from '../../../../pkg/kubelet/logs/log-reader.ts';
import { podConditions } from '../../../../pkg/kubelet/pod/conditions.ts';
import { hostsFile, podHostname } from '../../../../pkg/kubelet/pod/dns.ts';
import { type NodeFacts, podFieldValue, resourceValue } from '../../../../pkg/kubelet/pod/downward.ts';
import { podPhase, type PodPhase } from '../../../../pkg/kubelet/pod/phase.ts';
import { serviceEnvironment } from '../../../../pkg/kubelet/pod/service-env.ts';
import { attempt } from '../attempt.ts';
import { comparison, type Bench, type Parts } from '../comparison.ts';

interface PhaseIn {
  readonly pod: Pod;
  readonly containerStatuses?: readonly ContainerStatus[];
  readonly conditions?: readonly PodCondition[];
  readonly podIsTerminal?: boolean;
  readonly podHasInitialized?: boolean;
}

interface LogIn {
  readonly file?: string;
  readonly since?: string;
  readonly tailLines?: number;
  readonly limitBytes?: number;
  readonly timestamps?: boolean;
}

interface DownwardIn {
  readonly pod: Pod;
  readonly container: Container;
  readonly fieldPath?: string;
  readonly resource: ResourceFieldSelector;
}

interface DownwardOut {
  readonly field?: string;
  readonly fieldError?: string;
  readonly resource?: string;
  readonly resourceError?: string;
}

const folder = mkdtempSync(path.join(tmpdir(), 'judge-'));
export const close = async (): Promise<void> => Promise.resolve(rmSync(folder, { recursive: true }));

async function readParts({
  file = '',
  since,
  ...options
}: LogIn): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const name = path.join(folder, 'log');
  writeFileSync(name, file);
  const parts: Record<'stdout' | 'stderr', Buffer[]> = { stdout: [], stderr: [] };
  const log = readLog(
    name,
    {
      follow: false,
      timestamps: options.timestamps === true,
      tailLines: options.tailLines,
      limitBytes: options.limitBytes,
      sinceMs: since === undefined ? undefined : Date.parse(since),
    },
    { clock: new VirtualClock(), running: () => false },
    new AbortController().signal,
  );
  for await (const { stream, bytes } of log) parts[stream].push(bytes);
  return { stdout: Buffer.concat(parts.stdout).toString(), stderr: Buffer.concat(parts.stderr).toString() };
}

const nodeFacts: NodeFacts = { nodeName: '', hostIps: [], podIps: [], allocatable: {} };

export const comparisons: Bench['comparisons'] = {
  'pod.phase': comparison((input: PhaseIn, out: { phase: PodPhase; conditions: readonly PodCondition[] }) => {
    const { pod, containerStatuses: statuses, conditions: previous = [] } = input;
    const progress = { isTerminal: input.podIsTerminal === true, isInitialized: input.podHasInitialized === true };
    const ours = podConditions({
      pod,
      phase: out.phase,
      statuses,
      previous,
      resize: [],
      sandboxReady: true,
      nowMs: 0,
    });
    const told = (conditions: readonly PodCondition[], { type }: PodCondition): unknown => {
      const { status, reason = '', message = '' } = conditions.find((one) => one.type === type) ?? {};
      return { status, reason, message };
    };
    const conditions = out.conditions.map((one) => [one.type, [told(ours, one), told(out.conditions, one)]] as const);
    return { phase: [podPhase(pod, statuses ?? [], progress), out.phase], ...Object.fromEntries(conditions) };
  }),
  'pod.hosts': comparison(
    (
      { pod, clusterDomain, podIPs = [] }: { pod: Pod; clusterDomain: string; podIPs?: readonly string[] },
      out: { error?: string; hostname?: string; domain?: string; hosts?: string },
    ): Parts => {
      const names = attempt(() => podHostname(pod, clusterDomain));
      if (names.error !== undefined || out.error !== undefined) return { error: [names.error, out.error] };
      const { hostname, domain } = names.value;
      return {
        hostname: [hostname, out.hostname],
        domain: [domain, out.domain ?? ''],
        hosts: [hostsFile(pod, { ips: podIPs, hostname, domain, nodeHosts: '' }), out.hosts],
      };
    },
  ),
  'services.env': comparison(
    (
      { services = [] }: { services?: readonly Service[] },
      out: readonly { name: string; value?: string }[] | null,
    ) => ({
      variables: [
        serviceEnvironment(services),
        Object.fromEntries((out ?? []).map(({ name, value = '' }) => [name, value])),
      ],
    }),
  ),
  downward: comparison(({ pod, container, fieldPath = '', resource }: DownwardIn, out: DownwardOut): Parts => {
    const field = attempt(() => podFieldValue(pod, { fieldPath }, nodeFacts));
    const amount = attempt(() => resourceValue(pod, resource, container, nodeFacts));
    return {
      // The node's name is resolved elsewhere in upstream's kubelet.
      ...(fieldPath === 'spec.nodeName'
        ? {}
        : {
            field: [field.error === undefined ? field.value : '', out.field ?? ''],
            fieldError: [field.error, out.fieldError],
          }),
      resource: [amount.error === undefined ? amount.value : undefined, out.resource],
      resourceError: [amount.error, out.resourceError],
    };
  }),
  // Only kubectl uses the `short` format.
  duration: comparison(({ ms = 0 }: { ms?: number }, out: { human: string }) => ({
    human: [humanDuration(ms), out.human],
  })),
  logs: comparison(
    async (input: LogIn, out: { error: string | null; stdout: string; stderr: string }): Promise<Parts> => {
      const text = await readParts(input).catch((error: unknown) => ({ error: (error as Error).message }));
      if ('error' in text || out.error !== null) return { error: ['error' in text ? text.error : null, out.error] };
      return { stdout: [text.stdout, out.stdout], stderr: [text.stderr, out.stderr] };
    },
  ),
};
