import { readFileSync } from 'node:fs';
import path from 'node:path';
import { builtInKubectl } from '../host/built-in-kubectl.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode } from '../contracts/node.ts';
import type { Progress } from '../contracts/progress.ts';
import { type ClusterSpec, hasSetting } from '../settings/cluster-spec.ts';
import type { ClusterBackend } from '../backends/backend.ts';

export interface DemoOptions {
  readonly backend: ClusterBackend;
  readonly nodes: readonly ClusterNode[];
  readonly spec: ClusterSpec;
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  readonly progress: Progress;
  readonly write: (text: string) => void;
}

/** Deploys nginx, exposes it, and requests its welcome page from a worker through the Service. */
export async function runDemo(options: DemoOptions): Promise<void> {
  const { backend, nodes, deployDirectory, progress, write } = options;
  const run = builtInKubectl(options);
  const mustRun = async (args: readonly string[], input?: string): Promise<string> => {
    const { code, stdout, stderr } = await run(args, input === undefined ? {} : { input });
    if (code === 0) return stdout;
    const cause = `kubectl ${args.join(' ')} exited with code ${code}: ${stderr.trim()}`;
    throw new ClusterError('command-failed', cause, 'check the nodes and pods with "coxswain status"');
  };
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
  await progress.phase('nginx is running (kubectl rollout status)', () =>
    kubectl('rollout', 'status', 'deployment/nginx-deployment', '--timeout=120s'),
  );
  const ip = await kubectl('get', 'service', 'nginx-deployment', '-o', 'jsonpath={.spec.clusterIP}');
  const title = await progress.phase(`page title through the Service (${ip})`, () => fetchTitle(nodes, ip));
  write(`\n$ kubectl get nodes -o wide\n${await kubectl('get', 'nodes', '-o', 'wide')}`);
  write(`\n$ kubectl get pods -A -o wide\n${await kubectl('get', 'pods', '-A', '-o', 'wide')}`);
  const publishes = hasSetting(options.spec, 'ports');
  write(
    `\nResponse from ${(publishes ? await publishedUrl(backend, title) : undefined) ?? `http://${ip}/ (reachable from the nodes)`}: ${title}\n`,
  );
}

/** Returns the URL of the Service on the host, or undefined if it is not published. */
async function publishedUrl(backend: ClusterBackend, title: string): Promise<string | undefined> {
  // The port is published shortly after the Service is created.
  for (let tries = 0; tries < 25; tries++) {
    const port = backend.publishedPorts().find(({ service }) => service === 'default/nginx-deployment')?.port;
    const url = `http://localhost:${port}/`;
    const page =
      port === undefined
        ? undefined
        : await fetch(`http://127.0.0.1:${port}/`).then(
            (answer) => answer.text(),
            () => undefined,
          );
    if (page?.includes(title) === true) return url;
    await new Promise((resolve) => {
      setTimeout(resolve, 200);
    });
  }
  return undefined;
}

async function fetchTitle(nodes: readonly ClusterNode[], ip: string): Promise<string> {
  const worker = nodes.at(-1);
  if (worker === undefined) throw new ClusterError('not-up', 'no node is running', 'run "coxswain start"');
  const deadline = Date.now() + 20_000;
  for (;;) {
    const page = await worker.exec(['curl', '-sS', '--max-time', '3', `http://${ip}/`]);
    const title = /<title>(.*)<\/title>/.exec(page.stdout)?.[1];
    if (title !== undefined) return title;
    if (Date.now() > deadline)
      throw new ClusterError(
        'timeout',
        `cannot reach http://${ip}/ from ${worker.name}: ${page.stderr.trim()}`,
        'check the pods with "coxswain status", and the kube-proxy log for rules that failed',
      );
    await new Promise((resolve) => {
      setTimeout(resolve, 100);
    });
  }
}
