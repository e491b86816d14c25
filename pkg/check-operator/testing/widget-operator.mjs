// A small operator for the tests of check-operator: node widget-operator.mjs [BUG] [WEBHOOK_PORT]
// It is correct unless BUG names one of the planted bugs below. It has no dependencies, so that it starts quickly.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

const [bug, webhookPort] = process.argv.slice(2);
const { clusters, users } = JSON.parse(readFileSync(process.env.KUBECONFIG, 'utf8'));
const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
const agent = new https.Agent({ keepAlive: true, ca: Buffer.from(ca, 'base64') });
const headers = { authorization: `Bearer ${users[0].user.token}`, 'content-type': 'application/json' };

const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const configMaps = '/api/v1/namespaces/default/configmaps';
const secrets = '/api/v1/namespaces/default/secrets';
// Objects in another namespace cannot have an owner reference, so a finalizer deletes them.
const exported = '/api/v1/namespaces/kube-public/configmaps';
const finalizer = 'example.com/export';

const send = (method, path, body) =>
  new Promise((resolve, reject) => {
    https
      .request(server + path, { method, headers, agent }, resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });

/** Resolves to undefined for 404. */
async function api(method, path, body) {
  const response = await send(method, path, body);
  const result = await json(response);
  if (response.statusCode === 404) return undefined;
  if (response.statusCode >= 400) throw new Error(`${method} ${path}: ${result.message}`);
  return result;
}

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
}

let work = Promise.resolve();
let isQueued = false;
function enqueue() {
  if (isQueued || bug === 'idle') return;
  isQueued = true;
  work = work.then(async () => {
    isQueued = false;
    for (const widget of caches[widgets].values())
      await reconcile(widget).catch((err) => {
        console.error(err.message);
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
setInterval(() => undefined, 60_000);
for (const start of await Promise.all([widgets, configMaps].map(inform))) void start();
