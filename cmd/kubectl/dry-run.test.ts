// Runs each kubectl command that has --dry-run against an API server, and checks that nothing is stored.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { type ControlPlane, startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import type { CommandTable } from '../../pkg/kubectl/command.ts';
import { commands } from '../../pkg/kubectl/commands.ts';
import { createCa } from '../../pkg/base/pki/certificates.ts';
import { runInProcess } from './main.ts';

const directory = temporaryDirectory('kubectl-dry-run-');
let plane: ControlPlane;

/** Each of these would change something. "@" stands for the directory of the files. */
const lines = [
  'annotate deployment web a=b',
  'apply -f @/changed',
  'apply -f @/new',
  'apply -f @/new --prune --all --prune-allowlist=core/v1/ConfigMap',
  'apply set-last-applied -f @/changed',
  'autoscale deployment web --max=3',
  'cordon open',
  'create -f @/new',
  'create clusterrole new --verb=get --resource=pods',
  'create clusterrolebinding new --clusterrole=view --user=jane',
  'create configmap new',
  'create cronjob new --image=nginx --schedule=@daily',
  'create deployment new --image=nginx',
  'create ingress new --rule=example.com/=web:80',
  'create job new --image=nginx',
  'create namespace new',
  'create poddisruptionbudget new --selector=a=b --min-available=1',
  'create priorityclass new --value=1',
  'create quota new --hard=pods=1',
  'create role new --verb=get --resource=pods',
  'create rolebinding new --role=new --user=jane',
  'create secret docker-registry new --docker-username=a --docker-password=b',
  'create secret generic new',
  'create secret tls new --cert=@/cert --key=@/key',
  'create service clusterip new --tcp=80',
  'create service externalname new --external-name=example.com',
  'create service loadbalancer new --tcp=80',
  'create service nodeport new --tcp=80',
  'create serviceaccount new',
  'delete -f @/changed',
  'delete pods --all --force --grace-period=0',
  'drain open --force',
  'drain open --force --disable-eviction',
  'expose deployment web --port=80 --name=new',
  'label deployment web a=b',
  'patch deployment web -p {"spec":{"replicas":3}}',
  'replace -f @/changed',
  'rollout undo deployment/web --to-revision=1',
  'run new --image=nginx --port=80 --expose',
  'scale deployment web --replicas=3',
  'scale deployment web --replicas=3 --current-replicas=1',
  'set env deployment/web A=1',
  'set image deployment/web nginx=other',
  'set resources deployment/web --limits=cpu=1',
  'set selector service web a=b',
  'set serviceaccount deployment/web other',
  'set subject rolebinding web --user=other',
  'taint node open a=b:NoSchedule',
  'uncordon cordoned',
];
const dryRuns = [
  ...lines.flatMap((line) => [`${line} --dry-run=client`, `${line} --dry-run=server`]),
  'apply -f @/changed --server-side --force-conflicts --dry-run=server',
  'auth reconcile -f @/role --dry-run=client',
];

async function kubectl(line: string): Promise<string> {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const output = Promise.all([text(stdout), text(stderr)]);
  const args = `--kubeconfig=@/admin ${line}`.split(' ').map((word) => word.replaceAll('@/', `${directory}/`));
  const code = await runInProcess(args, { stdin: Readable.from([]), stdout, stderr }, new AbortController().signal);
  stdout.end();
  stderr.end();
  const [printed, errors] = await output;
  if (code !== 0) throw new Error(errors);
  return printed;
}

function writeObject(file: string, apiVersion: string, kind: string, fields: object): string {
  writeFileSync(path.join(directory, file), JSON.stringify({ apiVersion, kind, metadata: { name: file }, ...fields }));
  return `@/${file}`;
}

beforeAll(async () => {
  plane = await startControlPlane({ controllers: [], scheduler: false });
  const { certPem, keyPem } = await createCa('test', 0, 1000);
  for (const [name, content] of Object.entries({ admin: plane.kubeconfig, cert: certPem, key: keyPem })) {
    writeFileSync(path.join(directory, name), content);
  }
  writeObject('new', 'v1', 'ConfigMap', {});
  writeObject('changed', 'v1', 'ConfigMap', { metadata: { name: 'applied' }, data: { a: 'b' } });
  writeObject('role', 'rbac.authorization.k8s.io/v1', 'Role', {});
  const uid = await kubectl('create deployment web --image=nginx -o jsonpath={.metadata.uid}');
  const labels = { app: 'web' };
  const containers = [{ name: 'nginx', image: 'earlier' }];
  const existing = [
    writeObject('default', 'v1', 'ServiceAccount', {}),
    writeObject('applied', 'v1', 'ConfigMap', {}),
    writeObject('open', 'v1', 'Node', {}),
    writeObject('cordoned', 'v1', 'Node', { spec: { unschedulable: true } }),
    writeObject('pod', 'v1', 'Pod', { spec: { nodeName: 'open', containers } }),
    writeObject('revision', 'apps/v1', 'ReplicaSet', {
      metadata: {
        name: 'web-1',
        labels,
        annotations: { 'deployment.kubernetes.io/revision': '1' },
        ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid, controller: true }],
      },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
    }),
  ];
  await kubectl(`apply -f ${existing.join()}`);
  await kubectl('expose deployment web --port=80');
  await kubectl('create rolebinding web --role=web --user=jane');
});
afterAll(() => plane.stop());

/** Returns the version of each object of the kinds that the commands write. */
function storedVersions(): Promise<string> {
  const kinds = 'all,cm,secrets,sa,ns,nodes,ing,pdb,pc,quota,roles,rolebindings,clusterroles,clusterrolebindings';
  return kubectl(`get ${kinds} -o custom-columns=:.kind,:.metadata.name,:.metadata.resourceVersion`);
}

test('a dry run succeeds, and changes no object', async () => {
  const before = await storedVersions();
  const failures: string[] = [];
  for (const line of dryRuns) await kubectl(line).catch((err: unknown) => failures.push(`${line}: ${String(err)}`));
  expect(failures).toEqual([]);
  expect(await storedVersions()).toBe(before);
  await kubectl('label deployment web a=b');
  expect(await storedVersions()).not.toBe(before);
});

test.each(['client', 'server'])('a dry run of a forced replacement on the %s deletes nothing', async (mode) => {
  const before = await kubectl('get configmap applied -o json');
  await expect(kubectl(`replace --force -f @/changed --dry-run=${mode}`)).rejects.toThrow('dry-run');
  expect(await kubectl('get configmap applied -o json')).toBe(before);
});

function commandsWithDryRun(table: CommandTable): readonly string[] {
  return Object.entries(table).flatMap(([name, command]) => [
    ...('dry-run' in command.flags ? [name] : []),
    ...commandsWithDryRun(command.commands ?? {}).map((subcommand) => `${name} ${subcommand}`),
  ]);
}

test('no command with --dry-run is left out', () => {
  const isRun = (name: string): boolean => dryRuns.some((line) => line.startsWith(`${name} `));
  expect(commandsWithDryRun(commands).filter((name) => !isRun(name))).toEqual([]);
});
