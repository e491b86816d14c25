// A small operator for the tests of check-operator: node widget-operator.mjs [BUG] [WEBHOOK_PORT]
// It is correct unless BUG names one of the planted bugs below.
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { api, send } from './api-client.mjs';

const [bug, webhookPort] = process.argv.slice(2);

const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const configMaps = '/api/v1/namespaces/default/configmaps';
const secrets = '/api/v1/namespaces/default/secrets';
// Objects in another namespace cannot have an owner reference, so a finalizer deletes them.
const exported = '/api/v1/namespaces/kube-public/configmaps';
const finalizer = 'example.com/export';

/** Counts the launches in the working directory. */
function countLaunch(count = 1) {
  return mkdirSync(`${bug}/${count}`, { recursive: true }) === undefined ? countLaunch(count + 1) : count;
}

// "rare-exit-N" exits only in the Nth launch, after its first reconciliation.
const exitsOnce = bug.startsWith('rare-exit-') && bug === `rare-exit-${countLaunch()}`;

/** Creates or updates an object. Resolves to true if it wrote. */
async function ensure(collection, metadata, data) {
  const existing = await api('GET', `${collection}/${metadata.name}`);
  if (existing === undefined) await api('POST', collection, { metadata, data });
  else if (Object.entries(data).every(([key, value]) => existing.data[key] === value) && bug !== 'no-op') return false;
  else await api('PUT', `${collection}/${metadata.name}`, { ...existing, data });
  return true;
}

const caches = { [widgets]: new Map(), [configMaps]: new Map() };
const passwordOfProcess = randomBytes(12).toString('base64');

async function ensurePassword(metadata) {
  const stored = (await api('GET', `${secrets}/${metadata.name}`))?.data.password;
  const password = bug === 'new-password' ? passwordOfProcess : (stored ?? randomBytes(12).toString('base64'));
  await ensure(secrets, metadata, { password });
  return password;
}

async function ensureWorker(name, uid, ownerReferences) {
  const isWorker = ({ metadata }) => metadata.labels?.worker === uid;
  const all = bug === 'trusts-cache' ? [...caches[configMaps].values()] : (await api('GET', configMaps)).items;
  if (all.some(isWorker)) return;
  const identity = () =>
    bug === 'random-name'
      ? { name: `${name}-worker-${randomBytes(4).toString('hex')}` }
      : { generateName: `${name}-worker-` };
  const create = () =>
    api('POST', configMaps, { metadata: { ...identity(), labels: { worker: uid }, ownerReferences } });
  await (bug === 'blind-retry' || bug === 'random-name' ? create().catch(create) : create());
  if (bug === 'trusts-cache') await delay(200);
}

async function reconcile(cached) {
  const { name } = cached.metadata;
  let widget = bug === 'trusts-stale' ? cached : await api('GET', `${widgets}/${name}`);
  if (widget === undefined) return;
  const { uid, deletionTimestamp, finalizers = [] } = widget.metadata;
  const setFinalizers = (list) =>
    api('PUT', `${widgets}/${name}`, { ...widget, metadata: { ...widget.metadata, finalizers: list } });
  if (deletionTimestamp !== undefined) {
    if (bug !== 'leak') await api('DELETE', `${exported}/${name}`);
    if (bug !== 'stuck-finalizer') await setFinalizers([]);
    return;
  }
  if (!finalizers.includes(finalizer) && bug !== 'no-finalizer') widget = await setFinalizers([finalizer]);
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Widget', name, uid }];
  const { color } = widget.spec;
  if (bug === 'panic' && color === 'blue') process.exit(2);
  if (bug === 'ignores-blue' && color === 'blue') return console.error('cannot reach the widget');
  if (bug === 'port-forward') await api('GET', '/api/v1/namespaces/default/pods/shop/portforward');
  if (bug === 'missing-rule') await api('GET', '/api/v1/namespaces/default/services/legacy');
  const password = await ensurePassword({ name, ownerReferences });
  const changed = await ensure(configMaps, { name: `${name}-config`, ownerReferences }, { color, password });
  if (changed || bug !== 'two-writes')
    await ensure(configMaps, { name: `${name}-restart`, ownerReferences }, { color });
  await ensureWorker(name, uid, ownerReferences);
  if (bug !== 'swallows-error') await ensure(exported, { name }, { color });
  else if (widget.status?.color !== color) await ensure(exported, { name }, { color }).catch(console.error);
  const phase = bug === 'loop' && widget.status?.phase === 'Ready' ? 'Updating' : 'Ready';
  if (widget.status?.color !== color || widget.status.phase !== phase)
    await api('PUT', `${widgets}/${name}/status`, {
      ...widget,
      status: { color, phase, syncedVersion: widget.metadata.resourceVersion },
    });
  if (exitsOnce) {
    console.error(`panic: rare race\n${'  at a long stack trace\n'.repeat(20)}`);
    process.exit(1);
  }
}

let work = Promise.resolve();
let isQueued = false;
let hasFailed = false;
function enqueue() {
  if (isQueued || bug === 'idle') return;
  isQueued = true;
  work = work.then(async () => {
    isQueued = false;
    if (bug === 'no-retry' && hasFailed) return;
    for (const widget of caches[widgets].values())
      await reconcile(widget).catch((err) => {
        console.error(err.message);
        if (bug === 'exits-on-error') process.exit(3);
        hasFailed = true;
        setTimeout(enqueue, bug === 'slow-retry' ? 4000 : 100);
      });
  });
}

async function watch(collection, cache, resourceVersion) {
  for await (const line of createInterface(
    await send('GET', `${collection}?watch=1&resourceVersion=${resourceVersion}`),
  )) {
    const { type, object } = JSON.parse(line);
    if (type === 'ERROR') return;
    if (type === 'DELETED') cache.delete(object.metadata.name);
    else cache.set(object.metadata.name, object);
    if (type === 'DELETED' && collection === widgets && bug === 'no-finalizer')
      await api('DELETE', `${exported}/${object.metadata.name}`);
    enqueue();
  }
}

async function inform(collection) {
  const cache = caches[collection];
  const { items, metadata } = await api('GET', `${collection}?resourceVersion=0`);
  cache.clear();
  for (const item of items) cache.set(item.metadata.name, item);
  return async () => {
    enqueue();
    await watch(collection, cache, metadata.resourceVersion);
    if (bug !== 'no-relist') await (await inform(collection))();
  };
}

if (webhookPort !== undefined) {
  const file = (name) => readFileSync(`${tmpdir()}/k8s-webhook-server/serving-certs/${name}`);
  const patch = Buffer.from(JSON.stringify([{ op: 'add', path: '/spec/size', value: 'small' }])).toString('base64');
  const admit = async (request, response) => {
    const { apiVersion, kind, request: review } = await json(request);
    response.setHeader('content-type', 'application/json');
    response.end(
      JSON.stringify({ apiVersion, kind, response: { uid: review.uid, allowed: true, patchType: 'JSONPatch', patch } }),
    );
  };
  https.createServer({ cert: file('tls.crt'), key: file('tls.key') }, admit).listen(Number(webhookPort), '127.0.0.1');
}
// RBAC denies this check for API Priority and Fairness, which is not a bug.
(await send('HEAD', '/livez/ping')).resume();
setInterval(() => undefined, 60_000);
for (const start of await Promise.all([widgets, configMaps].map(inform))) void start();
