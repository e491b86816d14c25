import { lstat } from 'node:fs/promises';
import { request, type RequestOptions } from 'node:http';
import { ignoreErrno, isNotFound } from '../../../base/errors.ts';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';
import { rulesVersionPath, rulesVersionSocket } from '../../../proxy/rules-version.ts';
import type { NodeDelays, NodeExpectations, PodPorts } from '../../../cluster/checkpoint/contracts.ts';
import { findComponent, findPodProcesses, findProcessesNamed, listeningTcpPorts } from './pod-processes.ts';

const proxyMetrics = { host: '127.0.0.1', port: 10249 };
/** The --proxy-dir of the ingress add-on. */
const ingressDirectory = '/dev/shm/ingress';
const requestMs = 2_000;
/** The times of files come from a clock that can be this far behind. */
const fileClockMs = 10;
/** The kubelet writes no file if the part of the object that a volume shows is unchanged. */
const refreshMsMax = 2_000;

async function hasOtherVersion(server: RequestOptions, version: string): Promise<boolean> {
  const options = { ...server, path: rulesVersionPath, agent: false, signal: AbortSignal.timeout(requestMs) };
  const { status, text } = await readTextResponse(await responseTo(request(options)));
  return status !== 404 && text !== version;
}

/** Only the built-in controller has the socket. */
async function isIngressBehind(version: string): Promise<boolean> {
  for (const pid of findProcessesNamed('ingress-controller')) {
    const socketPath = `/proc/${pid}/root${ingressDirectory}/${rulesVersionSocket}`;
    if (await hasOtherVersion({ socketPath }, version).catch((err: unknown) => !isNotFound(err))) return true;
  }
  return false;
}

/** A node need not run kube-proxy, and upstream's does not report its progress. */
async function isProxyBehind(version: string): Promise<boolean> {
  try {
    return await hasOtherVersion(proxyMetrics, version);
  } catch {
    return findComponent('kube-proxy') !== undefined;
  }
}

async function isKubeletBehind(
  { refreshedVolumes, refreshedAfterMs }: NodeExpectations,
  releasedAtMs: number,
): Promise<boolean> {
  if (Date.now() > releasedAtMs + refreshMsMax) return false;
  for (const directory of refreshedVolumes) {
    // The kubelet replaces this link with each update. It is missing if the pod is on another node.
    const link = await lstat(`${directory}/..data`).catch(ignoreErrno('ENOENT'));
    if (link !== undefined && link.mtimeMs < refreshedAfterMs - fileClockMs) return true;
  }
  return false;
}

function findSilentPods(servedPorts: PodPorts): readonly string[] {
  const pids = new Map(findPodProcesses(Object.keys(servedPorts)).map(({ podUid, pid }) => [podUid, pid]));
  return [...pids].flatMap(([uid, pid]) => {
    const listening = listeningTcpPorts(pid);
    return servedPorts[uid]?.every((port) => listening.includes(port)) === true ? [] : [uid];
  });
}

/** `releasedAtMs` is the time since which the kubelet has been syncing pods again. */
export async function findNodeDelays(expected: NodeExpectations, releasedAtMs: number): Promise<NodeDelays> {
  return {
    silentPods: findSilentPods(expected.servedPorts),
    isBehind:
      (await isProxyBehind(expected.rulesVersion)) ||
      (await isIngressBehind(expected.rulesVersion)) ||
      (await isKubeletBehind(expected, releasedAtMs)),
  };
}
