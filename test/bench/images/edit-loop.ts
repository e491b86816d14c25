/** Measures from an edited file, through "image build" and "kubectl rollout restart", to the new response. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { poll } from '../../../pkg/cluster/host/poll.ts';
import type { MeasuredCluster } from '../startup/measured-cluster.ts';
import { appName, changeBytes } from './sample-app.ts';

const dockerfile = `FROM ${appName}
COPY www /www
CMD ["/bin/busybox", "httpd", "-f", "-p", "80", "-h", "/www"]
`;

/** httpd ignores SIGTERM as a container's first process, so it gets a short grace period. */
const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: web, image: "web:dev"}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 18480, targetPort: 80}]}
`;

/** Returns the seconds of each edit. The cluster must have the sample application, which is the base image. */
export async function measureEdits(cluster: MeasuredCluster, count: number): Promise<readonly number[]> {
  const context = path.join(cluster.directory, 'web');
  mkdirSync(path.join(context, 'www'), { recursive: true });
  writeFileSync(path.join(context, 'Dockerfile'), dockerfile);
  writeFileSync(path.join(cluster.directory, 'web.yaml'), manifest);
  const build = async (text: string): Promise<void> => {
    writeFileSync(path.join(context, 'www/index.html'), text);
    writeFileSync(path.join(context, 'www/app'), randomBytes(changeBytes));
    await cluster.run(['image', 'build', '-t', 'web:dev', context]);
  };
  const waitForResponse = async (text: string): Promise<void> => {
    const request = { headers: { connection: 'close' } };
    const responds = (): Promise<boolean> =>
      fetch('http://127.0.0.1:18480/', { ...request, signal: AbortSignal.timeout(500) })
        .then(async (response) => (await response.text()) === text)
        .catch(() => false);
    must(await poll(responds, 120_000, 50), `the Service responds with "${text}"`);
  };
  await build('first');
  await cluster.run(['kubectl', 'apply', '-f', 'web.yaml']);
  await waitForResponse('first');
  const seconds: number[] = [];
  for (let edit = 1; edit <= count; edit++) {
    const startMs = performance.now();
    await build(`edit ${edit}`);
    await cluster.run(['kubectl', 'rollout', 'restart', 'deployment/web']);
    await waitForResponse(`edit ${edit}`);
    seconds.push((performance.now() - startMs) / 1000);
    await cluster.run(['kubectl', 'rollout', 'status', 'deployment/web']);
  }
  return seconds;
}
