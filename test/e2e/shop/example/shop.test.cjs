const { execFile } = require('node:child_process');
const { mkdtemp, rm, writeFile } = require('node:fs/promises');
const { tmpdir } = require('node:os');
const path = require('node:path');
const { promisify } = require('node:util');
const { startCluster } = require('coxswain');

const { SHOP_CLUSTER = 'quick', SHOP_IMAGE } = process.env;
const clusters = {
  quick: () => startCluster({ temporary: true, quick: true }),
  kubeadm: () => startCluster({ temporary: true, workers: 2 }),
  container: () => {
    const { CoxswainContainer } = require('coxswain/testcontainers');
    return new CoxswainContainer().start();
  },
};

let directory;
let cluster;
let installed;

async function run(program, args, input) {
  const env = { ...process.env, KUBECONFIG: path.join(directory, 'kubeconfig') };
  const result = promisify(execFile)(program, args, { env });
  result.child.stdin.end(JSON.stringify(input));
  return (await result).stdout.trim();
}

const helm = (args) => run('helm', args.split(' '));
const kubectl = (args, input) => run('coxswain', ['kubectl', ...args.split(' ')], input);
const exec = (target, ...command) => run('coxswain', ['kubectl', 'exec', target, '--', ...command]);
const sql = (statement) => exec('postgres-0', 'psql', 'postgresql://shop@localhost/postgres', '-Atc', statement);

const web = '/api/v1/namespaces/default/services/web:80/proxy';
const get = async (route) => JSON.parse(await kubectl(`get --raw ${web}${route}`));
const post = async (route, body) => JSON.parse(await kubectl(`create --raw ${web}${route} -f -`, body));

function createCoupon(percent) {
  const coupon = { apiVersion: 'shop.example.com/v1', kind: 'Coupon', metadata: { name: 'sale' }, spec: { percent } };
  return kubectl('create -f -', coupon);
}

beforeAll(async () => {
  directory = await mkdtemp(path.join(tmpdir(), 'shop-'));
  cluster = await clusters[SHOP_CLUSTER]();
  await writeFile(path.join(directory, 'kubeconfig'), cluster.kubeconfig, { mode: 0o600 });
  if (SHOP_IMAGE === undefined) await cluster.buildImage({ tag: 'shop:test' });
  else await cluster.loadImage(SHOP_IMAGE);
  await helm('install shop ./chart --wait');
  await post('/orders', { product: 'tea' });
  installed = await cluster.snapshot();
}, 900_000);

afterEach(() => cluster.restore(installed));

afterAll(async () => {
  await cluster?.stop();
  await rm(directory, { recursive: true });
});

test('the shop reads a price from the database, and then from the cache', async () => {
  expect(await get('/products/tea')).toEqual({ price: 10, cached: false });
  expect(await get('/products/tea')).toEqual({ price: 10, cached: true });
});

test('the shop changes a price', async () => {
  expect(await get('/products/tea')).toEqual({ price: 10, cached: false });
  await post('/products/tea', { price: 15 });
  expect(await get('/products/tea')).toMatchObject({ price: 15 });
});

test('the shop numbers a new order, and writes its receipt', async () => {
  expect(await post('/orders', { product: 'coffee' })).toEqual({ id: 2, product: 'coffee' });
  expect(await exec('deployment/web', 'ls', '/receipts')).toBe('coffee.txt\ntea.txt');
});

test('the shop lists the orders, and logs no error', async () => {
  expect(await get('/orders')).toEqual([{ id: 1, product: 'tea' }]);
  expect(await kubectl('logs deployment/web')).not.toContain('ERROR');
});

test('the shop logs an error if a table is missing', async () => {
  await sql('DROP TABLE orders');
  await expect(get('/orders')).rejects.toThrow('Internal Server Error');
  expect(await kubectl('logs deployment/web')).toContain('ERROR');
});

test('the database is read by the report', async () => {
  await post('/orders', { product: 'tea' });
  await kubectl('create job report --from=cronjob/report');
  await kubectl('wait job/report --for=condition=Complete');
  expect(await kubectl('logs job/report')).toBe('2');
});

test('the database keeps an order when its pod is replaced', async () => {
  await post('/orders', { product: 'coffee' });
  await kubectl('rollout restart statefulset/postgres');
  await kubectl('rollout status statefulset/postgres');
  expect(await sql('SELECT product FROM orders ORDER BY id')).toBe('tea\ncoffee');
});

test('the store replicates a key', async () => {
  await exec('store-0', 'etcdctl', 'put', 'banner', 'sale');
  expect(await exec('store-2', 'etcdctl', 'get', '--prefix', '')).toBe('banner\nsale');
});

test('the store accepts a write with two of its three members', async () => {
  await kubectl('scale statefulset/store --current-replicas=3 --replicas=2');
  await kubectl('wait pod/store-2 --for=delete');
  await exec('store-1', 'etcdctl', 'put', 'theme', 'dark');
  expect(await exec('store-0', 'etcdctl', 'get', '--prefix', '')).toBe('theme\ndark');
});

test('the operator publishes a coupon', async () => {
  await createCoupon(20);
  await kubectl('wait coupon/sale --for=jsonpath={.status.phase}=Published');
  expect(await kubectl('get configmap/coupon-sale -o jsonpath={.data.percent}')).toBe('20');
});

test('the operator rejects a coupon of 90 percent', async () => {
  await expect(createCoupon(90)).rejects.toThrow('at most 50 percent');
});

test('the operator withdraws a deleted coupon', async () => {
  await createCoupon(30);
  await kubectl('wait coupon/sale --for=jsonpath={.status.phase}=Published');
  await kubectl('delete coupon/sale --cascade=foreground');
  await expect(kubectl('get configmap/coupon-sale')).rejects.toThrow('NotFound');
});

test('the operator elects a new leader after a restart', async () => {
  const leader = async () => (await kubectl('get lease/operator -o jsonpath={.spec.holderIdentity}')).split('_')[0];
  const pod = () => kubectl('get pods -l app=operator -o jsonpath={.items[*].metadata.name}');
  expect(await leader()).toBe(await pod());
  await kubectl('rollout restart deployment/operator');
  await kubectl('rollout status deployment/operator');
  expect(await leader()).toBe(await pod());
});

test('the release is upgraded', async () => {
  expect(await get('/')).toEqual({ greeting: 'Welcome' });
  expect(await helm('upgrade shop ./chart --set=web.greeting=Hello --wait')).toContain('REVISION: 2');
  expect(await get('/')).toEqual({ greeting: 'Hello' });
});

test('the release is uninstalled', async () => {
  await helm('uninstall shop');
  await kubectl('delete persistentvolumeclaims --all --wait=false');
  await expect(get('/')).rejects.toThrow('NotFound');
});
