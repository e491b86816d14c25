// Usage: node ping.mjs SOCKET [SECONDS]
// Exits with 0 if a Docker Engine responds at SOCKET within that time. The host may have no curl.
import { once } from 'node:events';
import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

const [socketPath, seconds = 0] = process.argv.slice(2);
const deadlineMs = Date.now() + seconds * 1000;

async function responds() {
  const request = get({ socketPath, path: '/_ping', signal: AbortSignal.timeout(5000) });
  const [response] = await once(request, 'response').catch(() => []);
  return response?.statusCode === 200;
}

while (!(await responds())) {
  if (Date.now() >= deadlineMs) process.exit(1);
  await delay(50);
}
process.exit(0);
