import { insecureTlsOptions } from '../../base/crypto/insecure-tls.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { sendRequest } from '../connections/send-request.ts';
import type { NodeFiles } from './files.ts';

/** On a slow host, a starting process accepts the connection and responds later. Retrying would only slow it down. */
const responseMsMax = 15_000;

/** Resolves if the health endpoint reports success. Otherwise rejects with its response. */
export async function checkHealth(url: string): Promise<true> {
  const { status, text } = await sendRequest(url, { tls: insecureTlsOptions(), timeoutMs: responseMsMax });
  if (status !== 200) throw new Error(`${url} returned HTTP ${status}: ${text.slice(0, 200)}`);
  return true;
}

/** Returns the last log line of a static pod's container, which often explains why it exited. */
export async function lastLogLine(files: NodeFiles, component: string): Promise<string | undefined> {
  const found: string[] = [];
  for (const pod of await files.list(kubeadmPaths.podLogs))
    if (pod.startsWith(`kube-system_${component}-`))
      for (const container of await files.list(`${kubeadmPaths.podLogs}/${pod}`))
        for (const log of await files.list(`${kubeadmPaths.podLogs}/${pod}/${container}`))
          found.push(`${kubeadmPaths.podLogs}/${pod}/${container}/${log}`);
  const number = (file: string): number => Number(/\/(\d+)\.log$/.exec(file)?.[1] ?? -1);
  // The newest log may still be empty if the component is in a crash loop.
  for (const file of found.sort((a, b) => number(b) - number(a))) {
    // The CRI log format is TIME STREAM TAG TEXT.
    const lines = (await files.read(file)).trimEnd().split('\n');
    const text = lines.at(-1)?.split(' ').slice(3).join(' ');
    if (text !== undefined && text !== '') return text;
  }
  return undefined;
}
