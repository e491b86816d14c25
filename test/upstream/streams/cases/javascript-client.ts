import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import * as kubernetes from '@kubernetes/client-node';
import { type Answer, bodyAnswer, type Case, type Cluster } from './case.ts';
import { callName, type ClientCall, clientCalls, execCalls, withNodeName } from './client-calls.ts';

type GeneratedApi = Readonly<Record<string, (args: object) => Promise<unknown>>>;

interface ExecArguments {
  readonly namespace: string;
  readonly name: string;
  readonly command: string[];
  readonly container?: string;
  readonly stdout?: boolean;
  readonly stderr?: boolean;
}

const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
const asText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value ?? ''));

function loadConfig({ kubeconfig }: Cluster): kubernetes.KubeConfig {
  const config = new kubernetes.KubeConfig();
  config.loadFromFile(kubeconfig);
  return config;
}

async function makeCall({ api, method, args }: ClientCall, cluster: Cluster): Promise<Answer> {
  const client = loadConfig(cluster).makeApiClient<object>(kubernetes[api]) as GeneratedApi;
  const generated = client[camelCase(method)];
  if (generated === undefined) throw new Error(`${api} has no method ${camelCase(method)}`);
  const renamedArgs = Object.fromEntries(Object.entries(args).map(([name, value]) => [camelCase(name), value]));
  try {
    return bodyAnswer(asText(await generated.call(client, renamedArgs)));
  } catch (err) {
    if (!(err instanceof kubernetes.ApiException)) throw err;
    return { status: err.code, ...bodyAnswer(asText(err.body)) };
  }
}

async function runCommand({ args }: ClientCall, cluster: Cluster): Promise<Answer> {
  const { namespace, name, container = '', command, ...wanted } = args as unknown as ExecArguments;
  const stdout = wanted.stdout === true ? new PassThrough() : null;
  const stderr = wanted.stderr === true ? new PassThrough() : null;
  let message: string | undefined;
  const onStatus = (status: kubernetes.V1Status): void => {
    message = status.message;
  };
  try {
    const exec = new kubernetes.Exec(loadConfig(cluster));
    await once(await exec.exec(namespace, name, container, command, stdout, stderr, null, false, onStatus), 'close');
  } catch (event) {
    return { rejection: (event as Error).message };
  }
  return { message, stdout: stdout && (await text(stdout.end())), stderr: stderr && (await text(stderr.end())) };
}

export const javascriptCases: readonly Case[] = [
  ...clientCalls.map(
    (call): Case => ({
      name: callName(call),
      run: (cluster) => makeCall(withNodeName(call, cluster.nodeName), cluster),
    }),
  ),
  ...execCalls.map((call): Case => ({ name: callName(call), run: (cluster) => runCommand(call, cluster) })),
];
