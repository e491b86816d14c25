// Runs the command lines of coxswain and kind against a back end that records its calls.
import path from 'node:path';
import { replaceExports, SimulatedHost } from '../../pkg/base/testing/simulated-host/simulated-host.ts';
import {
  testTranscripts,
  transcribedCommands,
  type TranscriptCommands,
} from '../../pkg/base/testing/simulated-host/transcripts.ts';
import type { BackendContext } from '../../pkg/cluster/drivers/backend.ts';
import type { ForwardedPort } from '../../pkg/cluster/model/contracts/node.ts';
import { SecretValues } from '../../pkg/tools/history/secret-values.ts';
import type { ImageBuild } from '../../pkg/cluster/rootfs/build-images.ts';
import type { CommandRow } from './command-line.ts';
import { installationMasks, installCoxswain } from './testing/installed-command.ts';
import type { RecordingBackends } from './testing/recording-backend.ts';

const directory = path.join(__dirname, 'testdata/commands');
const host = new SimulatedHost();
const checkStatuses = new Map<string, string>();
const serviceSpecs = new Map<string, unknown>();
const table = {
  columnDefinitions: [{ name: 'Name' }, { name: 'Restarts' }],
  rows: [{ cells: ['first', 0], object: { metadata: { namespace: 'default' } } }],
};
let apiError: Error | undefined;
let backends: RecordingBackends;

const checksOfDriver = (driver: string) => async () => [
  { name: 'cgroups', status: checkStatuses.get(driver) ?? 'ok', detail: 'as found', fix: `repair ${driver}` },
];
const describeBuild = ({ stateDirectory, deployDirectory, bundle, caFiles, keepsPackages }: ImageBuild): string =>
  JSON.stringify({ stateDirectory, deployDirectory, bundle, caFiles, keepsPackages });

replaceExports('cluster/drivers/drivers', { openBackend: async (context: BackendContext) => backends.open(context) });
replaceExports('cluster/local-ca', {
  installIngressCa: async () => undefined,
  provideLocalCa: async () => ({ certPem: 'CERTIFICATE\n', keyPem: 'KEY\n' }),
});
replaceExports('cluster/host/namespace-checks', { namespaceHostChecks: checksOfDriver('namespaces') });
replaceExports('cluster/drivers/docker/host-checks', { dockerChecks: checksOfDriver('docker') });
replaceExports('cluster/drivers/vagrant/host-checks', { vagrantChecks: checksOfDriver('vagrant') });
replaceExports('cluster/saved/open-cluster', {
  readManifest: async (file: string) => JSON.parse(host.files.read(file)) as unknown,
});
replaceExports('cluster/drivers/docker/image-recipe', {
  buildNodeImage: (build: ImageBuild, use: (archive: string) => Promise<void>) => use(describeBuild(build)),
});
replaceExports('tools/recording/record-on-failure', {
  readClusterSecrets: async () => (apiError === undefined ? new SecretValues() : undefined),
  recordCluster: async (_: unknown, file: string) =>
    apiError === undefined ? host.record(`recordCluster ${file}`) : Promise.reject(apiError),
});
const readySlice = {
  addressType: 'IPv4',
  ports: [{ port: 8080 }, { name: 'tls', port: 8443 }],
  endpoints: [{ addresses: ['10.244.0.2'] }],
};
jest.doMock('../../pkg/client/connect-client.ts', () => ({
  connectClient: () => ({
    patch: async (_resource: unknown, _key: unknown, patch: unknown) => host.record(`patch ${JSON.stringify(patch)}`),
    async get(_resource: unknown, { namespace, name }: { readonly namespace: string; readonly name: string }) {
      if (apiError !== undefined) throw apiError;
      const spec = serviceSpecs.get(`${namespace}/${name}`);
      if (spec !== undefined) return { metadata: { namespace, name }, spec };
      const { errorFromResponse } = await import('../../pkg/client/client-error.ts');
      throw errorFromResponse(404, `services "${name}" not found`, undefined);
    },
    list: async ({ plural }: { readonly plural: string }) => ({
      items: plural === 'endpointslices' ? [readySlice] : [],
    }),
    raw: async () => (apiError === undefined ? table : Promise.reject(apiError)),
    close: () => undefined,
  }),
}));

async function setUp(): Promise<TranscriptCommands> {
  host.boot(1000);
  checkStatuses.clear();
  serviceSpecs.clear();
  apiError = undefined;
  const coxswain = await installCoxswain(host);
  backends = new (await import('./testing/recording-backend.ts')).RecordingBackends(host);
  const replies = new Map<string, { readonly code: number; readonly stdout: string; readonly stderr: string }>();
  host.program = ({ argv, env, stdio }) => {
    const line = argv.join(' ');
    const kubeconfig = argv.includes('kubectl') || argv.includes('helm') ? `KUBECONFIG=${env?.['KUBECONFIG']} ` : '';
    host.record(`run ${kubeconfig}${line}${stdio === 'inherit' || stdio?.[0] === 'inherit' ? ' < stdin' : ''}`);
    return [...replies].findLast(([part]) => line.includes(part))?.[1] ?? {};
  };
  return {
    coxswain,
    kind: (args) => coxswain(['kind', ...args]),
    docker: (args) => coxswain(['kind', '__docker', '/usr/bin/docker', ...args]),
    'docker-without-engine': (args) => coxswain(['kind', '__docker-builder', '/usr/bin/docker', ...args]),
    library: ([options = '', action]) =>
      host.run(async () => {
        const { startCluster } = await import('../../pkg/libraries/start-cluster/start-cluster.ts');
        const emitWarning = (text: unknown): void => host.record(`emitWarning ${String(text)}`);
        jest.spyOn(process, 'emitWarning').mockImplementation(emitWarning);
        const cluster = await startCluster({
          ...(JSON.parse(options) as object),
          onProgress: (text) => process.stdout.write(text),
        });
        host.record(`started ${cluster.nodes.length} nodes for ${cluster.kubeconfigFile}`);
        if (action === 'snapshot') await cluster.snapshot();
        await cluster.stop({ purge: true });
      }),
    service: ([name = '', spec = '']) => serviceSpecs.set(name, JSON.parse(spec)),
    'api-error': ([message]) => (apiError = new Error(message)),
    'fail-next': ([call]) => (backends.failing = call),
    'host-check': ([driver = '', status = '']) => checkStatuses.set(driver, status),
    publish: (ports) => (backends.servicePorts = ports.map((port) => JSON.parse(port) as ForwardedPort)),
    reply: ([part = '', code, stdout = '', stderr = '']) => replies.set(part, { code: Number(code), stdout, stderr }),
  };
}

testTranscripts(directory, { host, setUp, masks: [...installationMasks, [/snapshot-[\da-f]{12}/g, 'snapshot-ID']] });

/** Returns the command, or those of its flags, that no transcript runs. */
function untested(command: string, flags: CommandRow['flags']): readonly string[] {
  const lines = transcribedCommands(directory).filter((words) => `${words.join(' ')} `.startsWith(`${command} `));
  if (lines.length === 0) return [command];
  const used = new Set(lines.flat().map((word) => word.split('=')[0]));
  const unused = flags.filter(({ name, short }) => !used.has(`--${name}`) && !used.has(`-${short}`));
  return unused.map(({ name }) => `${command} --${name}`);
}

test('the transcripts run each command with each of its flags', async () => {
  const { commands } = await import('./commands.ts');
  const { globalFlags, kindCommands } = await import('./kind/commands.ts');
  const ownFlags = ({ flags }: CommandRow): CommandRow['flags'] => flags.filter((flag) => !globalFlags.includes(flag));
  // The flags of demo are those of create.
  expect([
    ...Object.entries(commands).flatMap(([name, { flags }]) =>
      untested(`coxswain ${name}`, name === 'demo' ? [] : flags),
    ),
    ...Object.entries(kindCommands).flatMap(([name, command]) => untested(`kind ${name}`, ownFlags(command))),
    ...untested('kind', globalFlags),
  ]).toEqual([]);
});
