import { readFileSync } from 'node:fs';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { builtInKubectl, type Kubectl } from '../host/built-in-kubectl.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import type { Progress } from '../model/contracts/progress.ts';
import { checkResult } from '../host/run-command.ts';
import type { RunningCluster } from '../cluster.ts';
import { hasSetting } from '../model/settings/cluster-spec.ts';
import type { ClusterBackend } from '../drivers/backend.ts';
import type { Installation } from '../host/package-directory.ts';
import { poll } from '../host/poll.ts';

export interface DemoHost extends Installation {
  readonly progress: Progress;
  readonly write: (text: string) => void;
}

/** A node or a pod from which the Service is reachable. */
type Client = Pick<ClusterNode, 'name' | 'exec'>;

/** Deploys nginx, requests its welcome page through a Service, and prints the nodes and pods. */
export async function showNginx(
  options: DemoHost & { readonly stateDirectory: string },
  chooseClient: (kubectl: Kubectl) => Client,
): Promise<{ readonly clusterIp: string; readonly title: string }> {
  const { deployDirectory, progress, write } = options;
  const run = builtInKubectl(options);
  const fix = advice`check the nodes and pods with ${coxswain('status')}`;
  const mustRun = async (args: readonly string[], input?: string): Promise<string> =>
    checkResult(['kubectl', ...args], await run(args, input === undefined ? {} : { input }), fix);
  const kubectl = (...args: string[]): Promise<string> => mustRun(args);
  // Passed on stdin, because kubectl would split a path that contains a comma.
  const input = readFileSync(path.join(deployDirectory, 'demo', 'nginx-deployment.yaml'), 'utf8');
  await progress.phase('kubectl apply -f deploy/demo/nginx-deployment.yaml', () =>
    mustRun(['apply', '-f', '-'], input),
  );
  await progress.phase('kubectl expose deployment nginx-deployment', async () => {
    const there = await run(['get', 'service', 'nginx-deployment']);
    if (there.code !== 0) await kubectl('expose', 'deployment', 'nginx-deployment', '--port=80', '--type=NodePort');
  });
  const [ip] = await progress.phase('nginx is running (kubectl rollout status)', () =>
    Promise.all([
      kubectl('get', 'service', 'nginx-deployment', '-o', 'jsonpath={.spec.clusterIP}'),
      kubectl('rollout', 'status', 'deployment/nginx-deployment', '--timeout=120s'),
    ]),
  );
  const title = await progress.phase(`page title through the Service (${ip})`, () => fetchTitle(chooseClient(run), ip));
  const shown = async (args: string): Promise<string> => `\n$ kubectl ${args}\n${await kubectl(...args.split(' '))}`;
  write((await Promise.all(['get nodes -o wide', 'get pods -A -o wide'].map(shown))).join(''));
  return { clusterIp: ip, title };
}

/** Runs the demo on a cluster, where a worker sends the request. */
export async function runDemo(options: DemoHost & RunningCluster): Promise<void> {
  const worker = options.nodes.at(-1);
  if (worker === undefined) throw new ClusterError('not-up', 'no node is running', advice`run ${coxswain('start')}`);
  const { clusterIp, title } = await showNginx(options, () => worker);
  const url = hasSetting(options.spec, 'ports') ? await publishedUrl(options.backend, title) : undefined;
  options.write(`\nResponse from ${url ?? `http://${clusterIp}/ (reachable from the nodes)`}: ${title}\n`);
}

/** Returns the URL of the Service on the host, or undefined if it is not published. */
function publishedUrl(backend: ClusterBackend, title: string): Promise<string | undefined> {
  const servingUrl = async (): Promise<string | undefined> => {
    const port = backend.publishedPorts().find(({ service }) => service === 'default/nginx-deployment')?.port;
    if (port === undefined) return undefined;
    const page = await fetch(`http://127.0.0.1:${port}/`).then((answer) => answer.text());
    return page.includes(title) ? `http://localhost:${port}/` : undefined;
  };
  // The port is published shortly after the Service is created.
  return poll(() => servingUrl().catch(() => undefined), 5_000, 200);
}

async function fetchTitle(client: Client, ip: string): Promise<string> {
  let problem = '';
  const titleOfPage = async (): Promise<string | undefined> => {
    const { stdout, stderr } = await client.exec(['curl', '-sS', '--max-time', '3', `http://${ip}/`]);
    problem = `cannot reach http://${ip}/ from ${client.name}: ${stderr.trim()}`;
    return /<title>(.*)<\/title>/.exec(stdout)?.[1];
  };
  const title = await poll(titleOfPage, 20_000, 100);
  if (title !== undefined) return title;
  const fix = advice`check the pods with ${coxswain('status')}, and the kube-proxy log for rules that failed`;
  throw new ClusterError('timeout', problem, fix);
}
