// The test file that parallel.ts runs. Each test has its own API-only control plane, and several run concurrently.
// Writes the durations and leaks to RESULT.
/* global beforeAll, test, expect, afterAll, performance, COUNT, RESULT */
const fs = require('node:fs');
const https = require('node:https');
const { setImmediate } = require('node:timers');
const v8 = require('node:v8');
const vm = require('node:vm');
const { startControlPlane } = require('coxswain-under-test');

const urls = [];
/** The duration of each test, for comparison with a test runner's timeout. */
const tookMs = [];
/** Leaked handles of a control plane keep the process alive and can be counted, as outside of Jest. */
const options = { controllers: [], scheduler: false, keepsProcess: true };
/** Lists the timers, sockets and other handles that keep the process alive. */
const handles = () => process.getActiveResourcesInfo();
let before;
let heapBefore;

/** The handles that were not there before the first test. */
function leaked() {
  const known = [...before];
  return handles().filter((handle) => {
    const at = known.indexOf(handle);
    if (at >= 0) known.splice(at, 1);
    return at < 0;
  });
}

function heapUsed() {
  v8.setFlagsFromString('--expose-gc');
  vm.runInNewContext('gc')();
  return process.memoryUsage().heapUsed;
}

/** Sends one request on a new connection. */
function send({ kubeconfig, url }, method, path, body) {
  const pem = (name) => Buffer.from(new RegExp(`${name}: *(\\S+)`).exec(kubeconfig)[1], 'base64');
  const credentials = {
    ca: pem('certificate-authority-data'),
    cert: pem('client-certificate-data'),
    key: pem('client-key-data'),
  };
  const headers = { 'content-type': 'application/json' };
  return new Promise((resolve, reject) => {
    const request = https.request(`${url}${path}`, { method, headers, agent: false, ...credentials }, (response) => {
      response.resume().on('end', () => resolve(response.statusCode));
    });
    request.on('error', reject).end(body === undefined ? undefined : JSON.stringify(body));
  });
}

beforeAll(async () => {
  before = handles();
  // The first one compiles the code.
  await (await startControlPlane(options)).stop();
  heapBefore = heapUsed();
});

test.concurrent.each(Array.from({ length: COUNT }, (_, index) => index))('control plane %i', async () => {
  const beganMs = performance.now();
  const controlPlane = await startControlPlane(options);
  urls.push(controlPlane.url);
  const collection = '/api/v1/namespaces/default/configmaps';
  const object = { metadata: { name: 'mine' } };
  // Creating the same name in each test shows that the control planes are isolated.
  const create = () => send(controlPlane, 'POST', collection, object);
  const statuses = [await create(), await create()];
  await controlPlane.reset();
  statuses.push(await send(controlPlane, 'GET', `${collection}/mine`));
  await controlPlane.stop();
  tookMs.push(performance.now() - beganMs);
  expect(statuses).toEqual([201, 409, 404]);
});

afterAll(async () => {
  // Sockets that were closed are gone a few turns of the event loop later.
  for (let turns = 0; turns < 1000 && leaked().length > 0; turns++) await new Promise(setImmediate);
  const keptBytes = heapUsed() - heapBefore;
  const { rss } = process.memoryUsage();
  fs.writeFileSync(RESULT, JSON.stringify({ urls, tookMs, leakedHandles: leaked(), keptBytes, rss }));
});
