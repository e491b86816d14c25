// An operator for the tests of upgrades: node database-operator.mjs CHANGE
// It runs a StatefulSet for each Widget. CHANGE is "none" for the old release, or names a planted change below.
import { createInterface } from 'node:readline';
import { api, send } from './api-client.mjs';

const [change] = process.argv.slice(2);
const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const sets = '/apis/apps/v1/namespaces/default/statefulsets';
const claims = '/api/v1/namespaces/default/persistentvolumeclaims';
const finalizer = change === 'new-finalizer' ? 'example.com/cleanup' : 'example.com/database';

function specOf(name) {
  const labels = { app: name, ...(/-label$/.test(change) && { release: '2' }) };
  return {
    serviceName: /service-name$/.test(change) ? `${name}-headless` : name,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels }, spec: { containers: [{ name: 'database', image: 'postgres' }] } },
  };
}

async function reconcile(name) {
  const widget = await api('GET', `${widgets}/${name}`);
  if (widget === undefined || change === 'idle') return;
  const { uid, generation, deletionTimestamp, finalizers = [] } = widget.metadata;
  const setFinalizers = (list) =>
    api('PUT', `${widgets}/${name}`, { ...widget, metadata: { ...widget.metadata, finalizers: list } });
  if (deletionTimestamp !== undefined) return setFinalizers(finalizers.filter((one) => one !== finalizer));
  if (!finalizers.includes(finalizer)) return setFinalizers([...finalizers, finalizer]);
  if (change === 'new-permission') await api('GET', '/api/v1/namespaces/default/services/legacy');
  if (change === 'panic') process.exit(2);
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Widget', name, uid }];
  const claim = change === 'new-claim' ? `${name}-data` : name;
  if (claim !== name) await api('DELETE', `${claims}/${name}`);
  if ((await api('GET', `${claims}/${claim}`)) === undefined)
    await api('POST', claims, {
      metadata: { name: claim, ownerReferences },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    });
  const set = { metadata: { name, ownerReferences, annotations: { generation: `${generation}` } }, spec: specOf(name) };
  const existing = await api('GET', `${sets}/${name}`);
  if (existing === undefined) return api('POST', sets, set);
  if (change === 'late-label' && existing.metadata.annotations.generation === `${generation}`) return;
  await api('PUT', `${sets}/${name}`, set).catch(async (err) => {
    if (change !== 'recreates-for-service-name') throw err;
    await api('DELETE', `${sets}/${name}`);
    await api('POST', sets, set);
  });
}

for await (const line of createInterface(await send('GET', `${widgets}?watch=1`)))
  await reconcile(JSON.parse(line).object.metadata.name).catch((err) => console.error(err.message));
