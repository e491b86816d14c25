import type { OutgoingRequest } from '../../apiserver/contracts/outgoing.ts';
import type { FunctionResponse } from '../../apiserver/outgoing/function-outgoing.ts';
import { containerStatusOf, missingLogMessage } from '../../kubelet/pod/missing-log.ts';
import type { ContainerLog, LogOptions } from './container-log.ts';
import type { SimulatedPod } from './simulated-pod.ts';

export interface KubeletView {
  readonly find: (namespace: string, name: string) => SimulatedPod | undefined;
  readonly nowMs: () => number;
}

/** Serves the kubelet API's health and log endpoints. Streaming endpoints are handled elsewhere. */
export function handleKubeletRequest({ path }: OutgoingRequest, view: KubeletView): FunctionResponse {
  const { pathname, searchParams } = new URL(path, 'https://kubelet');
  const [, kind = '', namespace = '', name = '', container = ''] = pathname.split('/').map(decodeURIComponent);
  if (kind === 'healthz') return { body: 'ok' };
  if (kind !== 'containerLogs') return { status: 404, body: '404 page not found\n' };
  const found = view.find(namespace, name);
  if (found === undefined) return { status: 404, body: `pod "${name}" not found` };
  const log = chooseLog(found, container, searchParams.get('previous') === 'true');
  if (typeof log === 'string') return { status: 400, body: log };
  return {
    headers: { 'content-type': 'text/plain' },
    body: bytesOf(log.read(parseLogOptions(searchParams, view.nowMs()))),
  };
}

async function* bytesOf(lines: AsyncIterable<string>): AsyncGenerator<Buffer> {
  for await (const line of lines) yield Buffer.from(line);
}

function parseLogOptions(query: URLSearchParams, nowMs: number): LogOptions {
  const number = (name: string): number | undefined => (query.has(name) ? Number(query.get(name)) : undefined);
  const [seconds, time] = [number('sinceSeconds'), query.get('sinceTime')];
  return {
    follow: query.get('follow') === 'true',
    timestamps: query.get('timestamps') === 'true',
    tailLines: number('tailLines'),
    limitBytes: number('limitBytes'),
    sinceMs: time !== null ? Date.parse(time) : seconds === undefined ? undefined : nowMs - seconds * 1000,
  };
}

/** Returns a container's log, or the kubelet's error message if there is none. */
function chooseLog({ pod, containers }: SimulatedPod, name: string, isPrevious: boolean): ContainerLog | string {
  const reference = containerStatusOf(pod, name)?.lastState?.terminated?.containerID;
  const found = isPrevious ? containers.byReference(reference) : containers.newest(name);
  return found?.log ?? missingLogMessage(pod, name, isPrevious);
}
