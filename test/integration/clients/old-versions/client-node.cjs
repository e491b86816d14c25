// Runs the scenario of old-versions.test.ts with the official JavaScript client, whose directory is the argument.
// Needs KUBECONFIG and NAME.
const { CoreV1Api, KubeConfig, Watch } = require(process.argv[2]);

const say = (line) => process.stdout.write(`${line}\n`);

async function main() {
  const name = process.env.NAME;
  const config = new KubeConfig();
  config.loadFromDefault();
  const core = config.makeApiClient(CoreV1Api);
  const { body: nodes } = await core.listNode();
  say(`nodes ${nodes.items.length}`);
  const map = { metadata: { name }, data: { a: '1' } };
  const { body: created } = await core.createNamespacedConfigMap('default', map);
  say(`created ${created.data.a}`);

  await core.createNamespacedConfigMap('default', map).catch((error) => say(`again ${error.statusCode}`));

  await core.deleteNamespacedConfigMap(name, 'default');
  const query = { fieldSelector: `metadata.name=${name}`, resourceVersion: created.metadata.resourceVersion };
  const type = await new Promise((resolve, reject) => {
    new Watch(config).watch('/api/v1/namespaces/default/configmaps', query, resolve, reject).catch(reject);
  });
  process.stdout.write(`watch ${type}\n`, () => process.exit());
}

void main();
