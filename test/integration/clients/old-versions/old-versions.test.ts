/**
 * Programs bundle a client library for years. Each old version here loads the kubeconfig of `coxswain control-plane`,
 * lists nodes, creates a ConfigMap twice, deletes it, and watches the deletion.
 */
import { generateKeyPairSync } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../../pkg/base/testing/temporary-directory.ts';
import { privateKeyPem } from '../../../../pkg/base/pki/keys.ts';
import { startProcess, stopProcess, type StartedProcess } from '../../../support/control-plane/test-process.ts';
import { runJava } from '../java.ts';
import { fetched, run, type Outcome } from '../server.ts';

type Scenario = (library: string, env: Readonly<Record<string, string>>) => Promise<Outcome>;

const java =
  (program: string): Scenario =>
  (library, env) => {
    const jars = readdirSync(library).filter((name) => name.endsWith('.jar'));
    return runJava(
      path.join(__dirname, program),
      jars.map((name) => path.join(library, name)),
      env,
    );
  };

/** By the directory that fetch.sh downloads the library into. */
const scenarios: Readonly<Record<string, Scenario>> = {
  'fabric8-6': java('Fabric8.java'),
  'client-java-13': java('OfficialClient.java'),
  'python-12': (library, env) =>
    run('python3', [path.join(__dirname, 'python_client.py')], { env: { ...env, PYTHONPATH: library } }),
  'client-node-0.16': (library, env) => {
    const client = path.join(library, 'node_modules/@kubernetes/client-node');
    return run(process.execPath, [path.join(__dirname, 'client-node.cjs'), client], { env });
  },
};

const directory = temporaryDirectory('coxswain-old-clients-');
const testWith = (name: string): typeof test.skip => (fetched(name) === undefined ? test.skip : test);
let controlPlane: StartedProcess;
let kubeconfig: string;

beforeAll(async () => {
  controlPlane = await startProcess('--nodes=1');
  kubeconfig = controlPlane.ready.kubeconfig;
});
afterAll(() => stopProcess(controlPlane));

for (const [name, scenario] of Object.entries(scenarios)) {
  testWith(name)(name, async () => {
    const outcome = await scenario(fetched(name) ?? '', { KUBECONFIG: kubeconfig, NAME: name });
    expect(outcome).toMatchObject({ code: 0, stdout: 'nodes 1\ncreated 1\nagain 409\nwatch DELETED\n' });
  });
}

testWith('fabric8-6')('fabric8-6 has no BouncyCastle, and so cannot read an ECDSA key', async () => {
  const key = privateKeyPem(generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey);
  const file = path.join(directory, 'kubeconfig');
  writeFileSync(file, readFileSync(kubeconfig, 'utf8').replace(/(?<=client-key-data: ).*/, btoa(key)));
  const { stderr } = await java('Fabric8.java')(fetched('fabric8-6') ?? '', { KUBECONFIG: file, NAME: 'ecdsa' });
  expect(stderr).toContain('BouncyCastle');
});
