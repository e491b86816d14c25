import { mkdirSync, writeFileSync } from 'node:fs';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { currentClients } from './current-clients.ts';
import { fetched, run, startServer, type Outcome, type Server } from './server.ts';

/** Debian's kubectl is the oldest supported one. The output of the programs may differ, their effects must not. */
const clients = [
  { name: 'kubectl-debian', program: fetched('kubectl-debian'), version: defaultKubernetesVersion },
  { name: 'kubectl', program: fetched('kubectl'), version: defaultKubernetesVersion },
  ...currentClients('kubectl').map((client) => ({ name: `kubectl-${client.version}`, ...client })),
];

const deployment = (image: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "${image}", ports: [{containerPort: 80}]}]}
`;

for (const { name, program, version } of clients) {
  (program === undefined ? describe.skip : describe)(
    `${name}${program === undefined ? ' (not fetched: make deps)' : ''}`,
    () => {
      const namespace = 'shop';
      let server: Server;
      beforeAll(async () => {
        server = await startServer(version);
      });
      afterAll(() => server.stop());

      const kubectl = (args: string, input?: string): Promise<Outcome> =>
        run(
          program ?? '',
          ['--kubeconfig', server.kubeconfig, ...args.split(' ')],
          input === undefined ? {} : { input },
        );
      const ok = async (args: string, input?: string): Promise<string> => {
        const { code, stdout, stderr } = await kubectl(args, input);
        expect({ args, code, stderr: code === 0 ? '' : stderr }).toEqual({ args, code: 0, stderr: '' });
        return stdout;
      };

      test('create, get in all output formats, explain, describe', async () => {
        await ok(`create namespace ${namespace}`);
        expect(await ok(`apply -n ${namespace} -f -`, deployment('nginx:1.14.2'))).toBe(
          'deployment.apps/web created\n',
        );
        expect(await ok(`apply -n ${namespace} -f -`, deployment('nginx:1.14.2'))).toBe(
          'deployment.apps/web unchanged\n',
        );
        expect(await ok(`get deploy web -n ${namespace}`)).toMatch(
          /^NAME +READY +UP-TO-DATE +AVAILABLE +AGE\nweb +[0-2]\/2 /,
        );
        expect(await ok(`get deploy web -n ${namespace} -o wide`)).toContain('nginx:1.14.2');
        expect(await ok(`get deploy web -n ${namespace} -o jsonpath={.spec.replicas}`)).toBe('2');
        expect(await ok(`get deploy,rs,svc -A -o name`)).toContain('deployment.apps/web');
        expect(await ok(`explain deployment.spec.replicas`)).toMatch(/integer/);
        expect(await ok(`describe deploy web -n ${namespace}`)).toMatch(/Replicas: +2 desired/);
        expect(await ok('api-resources')).toMatch(/deployments +deploy +apps\/v1 +true +Deployment/);
        expect(await ok('version')).toMatch(new RegExp(`Server Version: .*v${version}`));
      });

      test('change: apply, patch, label, annotate, scale, set image, rollout history', async () => {
        expect(await ok(`apply -n ${namespace} -f -`, deployment('nginx:1.22.1'))).toBe(
          'deployment.apps/web configured\n',
        );
        await ok(`patch deploy web -n ${namespace} -p {"spec":{"revisionHistoryLimit":3}}`);
        await ok(
          `patch deploy web -n ${namespace} --type=json -p [{"op":"add","path":"/metadata/labels/a","value":"b"}]`,
        );
        await ok(`patch deploy web -n ${namespace} --type=merge -p {"metadata":{"labels":{"c":"d"}}}`);
        await ok(`label deploy web -n ${namespace} tier=front --overwrite`);
        await ok(`annotate deploy web -n ${namespace} note=yes`);
        await ok(`scale deploy web -n ${namespace} --replicas=3`);
        await ok(`set image deploy/web -n ${namespace} web=nginx:1.23.0`);
        expect(
          await ok(
            `get deploy web -n ${namespace} -o jsonpath={.spec.replicas}/{.metadata.labels.a}{.metadata.labels.c}/{.metadata.annotations.note}/{.spec.template.spec.containers[0].image}`,
          ),
        ).toBe('3/bd/yes/nginx:1.23.0');
        expect(await ok(`rollout history deploy/web -n ${namespace}`)).toMatch(/REVISION +CHANGE-CAUSE/);
      });

      test('server-side apply, conflicts, dry run, diff', async () => {
        const conflict = await kubectl(
          `apply -n ${namespace} --server-side --field-manager=other -f -`,
          deployment('nginx:1.24.0'),
        );
        expect(conflict.code).toBe(1);
        expect(conflict.stderr).toContain('.spec.template.spec.containers[name="web"].image');
        await ok(
          `apply -n ${namespace} --server-side --field-manager=other --force-conflicts -f -`,
          deployment('nginx:1.24.0'),
        );
        expect(
          await ok(
            `apply -n ${namespace} --dry-run=server --server-side --field-manager=other --force-conflicts -f -`,
            deployment('nginx:1.25.0'),
          ),
        ).toContain('server dry run');
        expect(await ok(`get deploy web -n ${namespace} -o jsonpath={..image}`)).toBe('nginx:1.24.0');
        const difference = await kubectl(
          `diff -n ${namespace} --server-side --field-manager=other --force-conflicts -f -`,
          deployment('nginx:1.26.0'),
        );
        expect(difference.code).toBe(1);
        expect(difference.stdout).toContain('nginx:1.26.0');
      });

      test('errors have the same text as from an upstream server', async () => {
        const bad = await kubectl(
          `apply -n ${namespace} -f -`,
          'apiVersion: v1\nkind: Service\nmetadata: {name: Bad_Name}\nspec: {ports: []}\n',
        );
        expect(bad.code).toBe(1);
        expect(bad.stderr).toContain('Invalid value: "Bad_Name"');
        const absent = await kubectl(`get pod absent -n ${namespace}`);
        expect([absent.code, absent.stderr]).toEqual([1, 'Error from server (NotFound): pods "absent" not found\n']);
        expect(await ok(`auth can-i create pods -n ${namespace}`)).toBe('yes\n');
        expect((await kubectl(`auth can-i create pods -n ${namespace} --as=nobody`)).stdout).toBe('no\n');
      });

      test('delete removes dependents, and deleting a namespace removes its contents', async () => {
        await ok(`delete deploy web -n ${namespace} --wait`);
        await ok(`wait --for=delete rs -l app=web -n ${namespace} --timeout=60s`).catch(() => undefined);
        expect(await ok(`get rs -n ${namespace} -o name`)).toBe('');
        await ok(`create configmap left -n ${namespace} --from-literal=a=b`);
        await ok(`delete namespace ${namespace} --timeout=90s`);
        expect((await kubectl(`get namespace ${namespace}`)).stderr).toContain('NotFound');
      });

      // The kustomize of Debian's kubectl has no `labels`.
      if (name === 'kubectl-debian') return;

      test('a kustomization is built and applied', async () => {
        const directory = `${server.directory}/kustomize`;
        mkdirSync(directory);
        writeFileSync(`${directory}/deployment.yaml`, deployment('nginx:1.22.1'));
        writeFileSync(
          `${directory}/kustomization.yaml`,
          'namespace: default\nnamePrefix: kz-\nlabels: [{pairs: {made: here}, includeSelectors: true}]\nresources: [deployment.yaml]\nconfigMapGenerator: [{name: settings, literals: [a=b]}]\n',
        );
        const { code, stdout, stderr } = await kubectl(`apply -k ${directory}`);
        expect([code, stderr]).toEqual([0, '']);
        expect(stdout).toMatch(/configmap\/kz-settings-\w+ created\ndeployment.apps\/kz-web created\n/);
      });
    },
  );
}
