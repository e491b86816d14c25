/** Measures from an edited file, through "image build" and "kubectl rollout restart", to the new response. */
import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { must } from '../../../pkg/base/assert.ts';
import { BuildCache, cacheParts } from '../../../pkg/cluster/builder/build-cache.ts';
import { builderSockets } from '../../../pkg/cluster/builder/socket-paths.ts';
import { poll } from '../../../pkg/cluster/host/poll.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { median } from '../../support/median.ts';
import type { MeasuredCluster } from '../startup/measured-cluster.ts';
import type { Figures } from '../startup/report.ts';
import { megabytesWithCache } from './build-cache.ts';
import { setResponse, writeNodeImage, writeNodeProject } from './node-app.ts';

const settleMs = 3_000;

const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "web:dev"}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 18480, targetPort: 80}]}
`;

interface Cost {
  readonly seconds: number;
  /** Of the command, the build engine and all nodes. */
  readonly cpuSeconds: number;
}

async function measureCommand(cluster: MeasuredCluster, command: readonly string[]): Promise<Cost> {
  const args = cluster.meter.measured(command);
  const startCpuSeconds = cluster.meter.cpuSeconds();
  const startMs = performance.now();
  await promisify(execFile)('sh', args, { env: cluster.env });
  return { seconds: (performance.now() - startMs) / 1000, cpuSeconds: cluster.meter.cpuSeconds() - startCpuSeconds };
}

function medianCosts(name: string, costs: readonly Cost[]): Figures {
  return {
    [`${name}, s`]: median(costs.map(({ seconds }) => seconds)),
    [`${name}, CPU s`]: median(costs.map(({ cpuSeconds }) => cpuSeconds)),
  };
}

async function waitForResponse(text: string): Promise<void> {
  const request = { headers: { connection: 'close' } };
  const responds = (): Promise<boolean> =>
    fetch('http://127.0.0.1:18480/', { ...request, signal: AbortSignal.timeout(500) })
      .then(async (response) => (await response.text()) === text)
      .catch(() => false);
  must(await poll(responds, 120_000, 50), `the Service responds with "${text}"`);
}

/** Builds directly on the cluster's dockerd, so that no node gets the image. Release 2.3.0 has no dockerd. */
async function measurePlainDocker(cluster: MeasuredCluster, context: string, count: number): Promise<Figures> {
  const cache = new BuildCache(path.dirname(cluster.kubeconfig));
  const socket = cache.pathOf(cacheParts.sockets, builderSockets.dockerd);
  if (!existsSync(socket)) {
    return {};
  }
  const variables = [`DOCKER_HOST=unix://${socket}`, `DOCKER_CONFIG=${cluster.directory}/docker`];
  const command = ['env', ...variables, cache.pathOf(cacheParts.bin, 'docker'), 'build', '-t', 'plain', context];
  await measureCommand(cluster, command);
  const costs: Cost[] = [];
  for (let edit = 1; edit <= count; edit++) {
    setResponse(context, `plain ${edit}`);
    costs.push(await measureCommand(cluster, command));
  }
  return medianCosts('plain docker build', costs);
}

/** Builds the Node.js application, and then edits one line of it `count` times. */
export async function measureEdits(cluster: MeasuredCluster, count: number): Promise<Figures> {
  const context = path.join(cluster.directory, 'web');
  const base = path.join(cluster.directory, 'node');
  writeNodeProject(context);
  writeFileSync(path.join(cluster.directory, 'web.yaml'), manifest);
  await writeNodeImage(base);
  const emptyMegabytes = await megabytesWithCache(cluster);
  await cluster.run(['load', base]);
  const build = (text: string): Promise<Cost> => {
    setResponse(context, text);
    return measureCommand(cluster, cluster.command(['image', 'build', '-t', 'web:dev', context]));
  };
  const firstBuild = await build('first');
  await cluster.run(['kubectl', 'apply', '-f', 'web.yaml']);
  await waitForResponse('first');
  await mustRun('sync', ['--file-system', cluster.directory]);

  const rebuilds: Cost[] = [];
  const responseSeconds: number[] = [];
  for (let edit = 1; edit <= count; edit++) {
    const startMs = performance.now();
    rebuilds.push(await build(`edit ${edit}`));
    await cluster.run(['kubectl', 'rollout', 'restart', 'deployment/web']);
    await waitForResponse(`edit ${edit}`);
    responseSeconds.push((performance.now() - startMs) / 1000);
    await cluster.run(['kubectl', 'rollout', 'status', 'deployment/web']);
    // Removing the former pod and its image is not a part of the next build.
    await delay(settleMs);
  }
  return {
    ...medianCosts('first build', [firstBuild]),
    ...medianCosts('rebuild', rebuilds),
    'from an edit to its response, s': median(responseSeconds),
    'disk with the builder, MB': (await megabytesWithCache(cluster)) - emptyMegabytes,
    ...(await measurePlainDocker(cluster, context, count)),
  };
}
