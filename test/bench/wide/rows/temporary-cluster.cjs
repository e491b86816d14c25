// Usage: temporary-cluster.cjs CHECKOUT DRIVER. Prints the seconds from startCluster() to the end of stop().
const path = require('node:path');

const [checkout, driver] = process.argv.slice(2);
const { startCluster } = require(path.join(checkout, 'dist/index.cjs'));

async function main() {
  const startMs = performance.now();
  const cluster = await startCluster({ temporary: true, quick: true, offline: true, driver });
  await cluster.stop();
  process.stdout.write(`${(performance.now() - startMs) / 1000}\n`);
}

void main();
