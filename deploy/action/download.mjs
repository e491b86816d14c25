// Usage: download.mjs URL FILE
//
// Downloads a file, and exits with 2 if the server does not have it. This is a process of its own, because Node.js
// honors https_proxy only if NODE_USE_ENV_PROXY is set at its start.
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { setTimeout } from 'node:timers/promises';

const attemptsMax = 3;
const retryDelayMs = 1_000;
const transferMsMax = 600_000;
const [url = '', file = ''] = process.argv.slice(2);

async function download() {
  const response = await fetch(url, { signal: AbortSignal.timeout(transferMsMax) });
  if (response.status === 404) process.exit(2);
  if (!response.ok) throw new Error(`the server responded with ${response.status}`);
  await pipeline(response.body, createWriteStream(file));
}

for (let attempt = 1; attempt <= attemptsMax; attempt++) {
  try {
    await download();
    process.exit(0);
  } catch (err) {
    process.stderr.write(`${url}: ${err.cause?.code ?? err.message}\n`);
    if (attempt < attemptsMax) await setTimeout(retryDelayMs);
  }
}
process.exit(1);
