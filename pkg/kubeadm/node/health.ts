import { insecureTlsOptions } from '../../base/insecure-tls.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { ask } from '../connections/http-get.ts';
import type { NodeFiles } from './files.ts';

/** A process that is starting on a slow machine accepts the connection and answers when it can: asking again would only make it later. */
const answerMsMax = 15_000;

/** Resolves when a process of this machine answers that it is healthy; rejects with its last other answer. */
export async function askHealth(url: string): Promise<true> {
  const { status, text } = await ask(url, { tls: insecureTlsOptions(), timeoutMs: answerMsMax });
  if (status !== 200) throw new Error(`${url} answers ${status}: ${text.slice(0, 200)}`);
  return true;
}

/** The last line that a container of a static pod wrote, which is often why it ended; undefined when there is none. */
export async function lastLogLine(files: NodeFiles, component: string): Promise<string | undefined> {
  const found: string[] = [];
  for (const pod of await files.list(kubeadmPaths.podLogs))
    if (pod.startsWith(`kube-system_${component}-`))
      for (const container of await files.list(`${kubeadmPaths.podLogs}/${pod}`))
        for (const log of await files.list(`${kubeadmPaths.podLogs}/${pod}/${container}`))
          found.push(`${kubeadmPaths.podLogs}/${pod}/${container}/${log}`);
  const number = (file: string): number => Number(/\/(\d+)\.log$/.exec(file)?.[1] ?? -1);
  // The newest may be empty still: a component that keeps ending is started over and over.
  for (const file of found.sort((a, b) => number(b) - number(a))) {
    // TIME STREAM TAG TEXT, as container runtimes write it.
    const lines = (await files.read(file)).trimEnd().split('\n');
    const text = lines.at(-1)?.split(' ').slice(3).join(' ');
    if (text !== undefined && text !== '') return text;
  }
  return undefined;
}
