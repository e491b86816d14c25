// Usage: first.cjs DIST
// Prints as JSON how long a test file waits in a new process. Each row is [wall-clock ms, CPU ms].
const { performance } = require('node:perf_hooks');
const rows = {};

async function timed(row, work) {
  const [beganMs, before] = [performance.now(), process.cpuUsage()];
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  rows[row] = [performance.now() - beganMs, (user + system) / 1000];
  return result;
}

async function fill({ kubeconfig }) {
  const { CoreV1Api, KubeConfig } = await import('@kubernetes/client-node');
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const api = config.makeApiClient(CoreV1Api);
  for (let index = 0; index < 20; index++)
    await api.createNamespacedConfigMap({ namespace: 'default', body: { metadata: { name: `c${index}` } } });
}

async function main() {
  const { startControlPlane } = await timed('import', () => require(`${process.argv[2]}/testing.cjs`));
  const apiOnly = { controllers: [], scheduler: false };
  const first = await timed('start', () => startControlPlane(apiOnly));
  await fill(first);
  await timed('reset', () => first.reset());
  const second = await timed('another', () => startControlPlane(apiOnly));
  const fork = await timed('fork', () => first.fork());
  const whole = await timed('whole', () => startControlPlane({ nodes: 2 }));
  await Promise.all([first, second, fork, whole].map((controlPlane) => controlPlane.stop()));
  process.stdout.write(JSON.stringify(rows));
}

void main();
